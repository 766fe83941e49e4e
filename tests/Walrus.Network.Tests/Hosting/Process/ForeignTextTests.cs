using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Walrus.Client.Json;
using Walrus.Hosting.Health;
using Walrus.Hosting.Process;
using Walrus.Ledger.Committees;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.History;
using Walrus.Support.Ledgers;

namespace Walrus.Network.Tests.Hosting.Process;

/// <summary>Checks that a name which somebody else has chosen can neither control a terminal nor pass for one of our commands.</summary>
public sealed class ForeignTextTests
{
    private const string Name = "\e[2Jrun `x`", Shown = @"\u001b[2Jrun \u0060x\u0060";

    [Fact]
    public void A_name_stays_text_in_the_timeline_and_the_status()
    {
        IncidentBody down = new("nodes_down", Name, 0, EndMs: null, 1, 1);
        ProcessStatusBody process = new("host", Answers: true, [], IsOrderer: false, 0, [], [], Incidents: [down]);
        Assert.Equal($"{Shown} is down", Assert.Single(IncidentTimeline.Of([process])).Title);
        Assert.Equal($"{Shown} is stopped.", process.Describe(new ActiveProblemBody("node_stopped", Name, Reason: null)));
        Assert.EndsWith($"and {Shown} failed.", new LastChallengeBody(1, 3, [], [Name]).Describe(), StringComparison.Ordinal);
    }

    [Fact]
    public void The_name_the_URL_and_the_answer_of_another_node_stay_text_in_a_reason()
    {
        StorageNode node = new TestLedger(nodes: 4, shards: 12).Machine.Nodes()[0];
        node = node with { Profile = node.Profile with { Name = Name, Url = "http://a.test/`y`" } };
        Assert.Equal(
            $@"{Shown} at http://a.test/\u0060y\u0060 (run \u0060z\u0060)",
            NetworkProblems.Describe([new ProbeResult(node, Health: null, "run `z`", IsReachable: true)]));
    }

    [Fact]
    public void The_log_escapes_control_characters_in_messages_and_exceptions_but_keeps_their_lines()
    {
        Recorder recorder = new();
        ServiceCollection services = new();
        services.AddLogging(logging => new ConsoleLog().Configure(logging.AddProvider(recorder), new ConfigurationBuilder().Build()));
        using ServiceProvider provider = services.BuildServiceProvider();
        ILogger logger = provider.GetRequiredService<ILogger<ForeignTextTests>>();
        IOException plain = new("One line.\nAnother.");

        logger.Log(LogLevel.Warning, 1, "Node \e[2J\n\tfailed.", new IOException("No \e[2J."), static (text, _) => text);
        logger.Log(LogLevel.Warning, 2, "All is well.", plain, static (text, _) => text);

        Assert.Equal($"Node \\u001b[2J{Environment.NewLine}\tfailed.", recorder.Entries[0].Message);
        Assert.Equal(@"System.IO.IOException: No \u001b[2J.", $"{recorder.Entries[0].Exception}");
        Assert.Equal(("All is well.", plain), recorder.Entries[1]);
    }

    private sealed class Recorder : ILoggerProvider, ILogger
    {
        public List<(string Message, Exception? Exception)> Entries { get; } = [];

        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Entries.Add((formatter(state, exception), exception));

        public void Dispose()
        {
        }
    }
}
