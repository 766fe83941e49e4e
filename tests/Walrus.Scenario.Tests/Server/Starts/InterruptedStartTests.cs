using Microsoft.Extensions.Configuration;
using Walrus.Hosting.Options;
using Walrus.Hosting.Start;

namespace Walrus.Scenario.Tests.Server.Starts;

/// <summary>Tests that a start can be killed after each of its changes.</summary>
[LinuxOnly]
public sealed class InterruptedStartTests : IAsyncDisposable
{
    private static readonly string[] Situations =
    [
        "older new-folder restored --ledger-was-restored --take-over --disks-were-replaced",
        "older no-copies restored",
        "older taken-over --ledger-was-restored",
        "equal restored",
    ];

    private readonly StartSituations _situations = new();

    public ValueTask DisposeAsync() => _situations.DisposeAsync();

    [Fact]
    public async Task The_next_start_ends_in_the_same_state()
    {
        await _situations.PrepareAsync();
        foreach (string situation in Situations)
        {
            (string Outcome, int Changes) whole = await StartAsync(situation, killedAfter: 0);
            Assert.NotEqual(0, whole.Changes);
            for (int made = 1; made <= whole.Changes; made++)
                Assert.Equal((situation, made, whole.Outcome), (situation, made, (await StartAsync(situation, made)).Outcome));
        }
    }

    private static async Task<ServerOptions> ParseAsync(string[] arguments)
    {
        using ConfigurationManager configuration = new();
        await new ServerCommand().RunAsync(arguments, given =>
        {
            configuration.AddInMemoryCollection(given);
            return Task.FromResult(0);
        });
        return ServerOptions.From(configuration);
    }

    /// <summary>Makes a start's first changes, and starts again. Returns the outcome, and how many changes the first start had.</summary>
    private async Task<(string Outcome, int Changes)> StartAsync(string situation, int killedAfter)
    {
        string[] words = situation.Split(' ');
        ServerOptions options = await ParseAsync(_situations.Arrange(words[0], words[1..]));
        StartEvidence evidence = await new EvidenceReader(options, TimeProvider.System, CancellationToken.None).ReadAllAsync();
        StartPlan first = StartDecision.Decide(evidence);
        await new StartWriter(options, evidence, CancellationToken.None)
            .ApplyAsync(first with { Changes = [.. first.Changes.Take(killedAfter)] });

        StartPlan second = await StartSteps.RunAsync(options, TimeProvider.System, CancellationToken.None);

        // Each start with the flag counts as a restore of its own, and records its time.
        IEnumerable<string> files = _situations.HashFiles()
            .Select(file => options.LedgerWasRestored && file.Key == "data/last-restore" ? file.Key : $"{file.Key} {file.Value}");
        return ($"{second.Kind} {string.Join('\n', files.Order(StringComparer.Ordinal))}", first.Changes.Count);
    }
}
