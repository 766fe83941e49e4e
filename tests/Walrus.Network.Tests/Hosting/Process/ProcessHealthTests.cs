using System.Diagnostics.Metrics;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Walrus.Client.Health;
using Walrus.Hosting.Parts;
using Walrus.Runtime.Operations.Health;

namespace Walrus.Network.Tests.Hosting.Process;

/// <summary>Checks that a reported problem appears in <c>/health</c>, in the metric and in the log.</summary>
public sealed class ProcessHealthTests : IDisposable
{
    private static readonly Problem Full = new(Problems.DiskFull) { Node = "node-1" };

    private readonly FakeTimeProvider _time = new();
    private readonly Lines _log = [];
    private readonly ServiceProvider _services = new ServiceCollection().AddMetrics().BuildServiceProvider();
    private readonly HealthRegistry _registry;

    public ProcessHealthTests() => _registry = new HealthRegistry(_time, _services.GetRequiredService<IMeterFactory>(), _log);

    public void Dispose() => _services.Dispose();

    [Fact]
    public async Task A_problem_appears_in_health_and_metrics_until_it_is_resolved_and_is_logged_once()
    {
        _registry.Report(Full, "9 bytes are left.");
        _registry.Report(Full, "No bytes\nare left.");
        Assert.Equal((200, "Degraded\ndisk_full: No bytes are left."), await QueryAsync(ListenerRoles.Node));
        Assert.Equal(["problem=disk_full status=degraded node=node-1 1"], Measure());

        _time.Advance(TimeSpan.FromSeconds(7));
        _registry.Report(Full, null);
        _registry.Report(Full, null);
        Assert.Equal((200, "Healthy"), await QueryAsync(ListenerRoles.Node));
        Assert.Equal(["problem=disk_full status=degraded node=node-1 0"], Measure());
        Assert.Equal(["Degraded (disk_full): 9 bytes are left.", "Resolved (disk_full, node node-1) after 7 s."], _log);
    }

    [Fact]
    public async Task An_escape_sequence_in_a_reason_reaches_neither_health_nor_the_log()
    {
        _registry.Report(Problems.NodesDown, "No response from \e[2Jnode\u202e.");
        _time.Advance(Problems.NodesDown.Grace);
        const string Reason = @"No response from \u001b[2Jnode\u202e.";
        Assert.Equal((200, $"Degraded\nnodes_down: {Reason}"), await QueryAsync(ListenerRoles.Node));
        Assert.Equal([$"Degraded (nodes_down): {Reason}"], _log);
    }

    [Fact]
    public async Task Stack_traces_are_removed_from_the_reason_of_a_problem()
    {
        _registry.Report(Full, """
            Cannot write:
            no space left
               at Store.Write(Byte[] bytes) in /src/Store.cs:line 12
               at Store.List(Int32 shard)+MoveNext()
            --- End of stack trace from previous location ---
               at Store.<Open>g__OpenCore|209_0(). It keeps trying (every second).
            """);
        const string Reason = "Cannot write: no space left. It keeps trying (every second).";
        Assert.Equal((200, $"Degraded\ndisk_full: {Reason}"), await QueryAsync(ListenerRoles.Node));
        Assert.Equal([$"Degraded (disk_full): {Reason}"], _log);
    }

    [Fact]
    public async Task Only_the_listeners_of_the_affected_role_report_unhealthy()
    {
        _registry.Report(Problems.S3DatabaseDown, "It is away.");
        Assert.Equal((503, "Unhealthy\ns3_database_down: It is away."), await QueryAsync(ListenerRoles.S3));
        Assert.Equal((200, "Degraded\ns3_database_down: It is away."), await QueryAsync(ListenerRoles.Node));
        Assert.Equal(["problem=s3_database_down status=unhealthy 1"], Measure());
    }

    [Fact]
    public async Task Non_local_callers_see_the_problem_name_but_not_the_reason()
    {
        _registry.Report(Full, "/mnt/private is full.");
        Assert.Equal((200, "Degraded\ndisk_full"), await QueryAsync(ListenerRoles.Gateway, host: "walrus.example"));
    }

    [Fact]
    public void A_problem_that_is_resolved_within_its_grace_period_is_not_reported()
    {
        string? reason = "Slow.";
        _registry.Watch(Problems.LedgerContact, () => reason);
        foreach (string? next in (string?[])["Slow.", null, "Slow."])
        {
            reason = next;
            Assert.Empty(_registry.Check());
            _time.Advance(TimeSpan.FromSeconds(9));
        }

        Assert.Empty(_log);
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal("Slow.", Assert.Single(_registry.Check()).Reason);
    }

    [Fact]
    public void An_exception_in_a_health_check_is_reported_as_a_problem()
    {
        _registry.Watch(Full, static () => throw new IOException("The disk is gone."));
        Assert.Equal("The health check failed: The disk is gone.", Assert.Single(_registry.Check()).Reason);
    }

    private async Task<(int Status, string Text)> QueryAsync(ListenerRoles role, string host = "localhost")
    {
        using MemoryStream body = new();
        DefaultHttpContext http = new() { Request = { Host = new HostString(host) }, Response = { Body = body } };
        await new ProcessHealth(_registry, role).AnswerAsync(http);
        return (http.Response.StatusCode, Encoding.UTF8.GetString(body.ToArray()));
    }

    private List<string> Measure()
    {
        List<string> series = [];
        using MeterListener listener = new();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter.Scope == _services.GetRequiredService<IMeterFactory>() && instrument.Name == "walrus.health.problem")
                listener.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<int>((_, value, labels, _) =>
            series.Add($"{string.Join(' ', labels.ToArray().Select(static label => $"{label.Key}={label.Value}"))} {value}"));
        listener.Start();
        listener.RecordObservableInstruments();
        return series;
    }

    private sealed class Lines : List<string>, ILogger<HealthRegistry>
    {
        public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

        public void Log<TState>(LogLevel level, EventId id, TState state, Exception? failure, Func<TState, Exception?, string> formatter) =>
            Add(formatter(state, failure));
    }
}
