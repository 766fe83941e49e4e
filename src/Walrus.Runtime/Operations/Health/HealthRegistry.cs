using System.Diagnostics.Metrics;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging;
using Walrus.Client.Health;
using Walrus.Client.Text;
using Walrus.Client.Watching;
using Walrus.Runtime.Operations.Jobs;

namespace Walrus.Runtime.Operations.Health;

/// <summary>A problem that this process or one of its nodes can have.</summary>
internal sealed record Problem(ProblemKind Kind)
{
    public string Name => Kind.Name;

    /// <summary>The affected storage node, or null if the problem affects the whole process.</summary>
    public string? Node { get; init; }

    /// <summary>How long the problem must last before it is reported. Set this only if it depends on a setting.</summary>
    public TimeSpan Grace { get; init; } = Kind.Grace;

    public static implicit operator Problem(ProblemKind kind) => new(kind);
}

/// <summary>A problem that the process currently has.</summary>
/// <param name="Reason">
/// The cause and the remedy, in one line. It may contain host and folder names, so it is shown only in the log and to the server's owner.
/// </param>
internal sealed record ActiveProblem(Problem Problem, string Reason);

/// <summary>
/// Tracks the problems of this process. Each problem appears in <c>/health</c> on every listener and in the metric
/// <c>walrus_health_problem</c>, which raises an alert. A problem is logged once when it begins and once when it ends.
/// </summary>
internal sealed partial class HealthRegistry : IJob
{
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Lock _lock = new();
    private readonly Lock _polling = new();
    private readonly OrderedDictionary<Problem, State> _states = [];
    private volatile (Problem Problem, Func<string?> Check)[] _watches = [];

    public HealthRegistry(TimeProvider time, IMeterFactory meters, ILogger<HealthRegistry> logger)
    {
        (_time, _logger) = (time, logger);
        meters.Create(WalrusTelemetry.Name).CreateObservableGauge(
            "walrus.health.problem", Measure, unit: null, "1 while the process has this problem, otherwise 0.");
    }

    public JobOptions Options { get; } = new("health_checks") { NeedsLedger = false, MaxBackoffPeriods = 1 };

    public TimeSpan Period => TimeSpan.FromSeconds(1);

    /// <summary>Selects the problems that cannot currently be evaluated. They are treated as absent.</summary>
    public Func<Problem, bool> IsUnknown { get; set; } = static _ => false;

    /// <summary>Selects the problems that a running restore explains. They are treated as absent too.</summary>
    public Func<Problem, bool> IsExpected { get; set; } = static _ => false;

    /// <summary>Returns the reason for a problem as of the last check, or null if the problem is not active.</summary>
    public string? FindReason(ProblemKind kind)
    {
        lock (_lock)
            return _states.FirstOrDefault(entry => entry.Key.Kind == kind && entry.Value.IsActive).Value?.Reason;
    }

    /// <summary>Reports a problem, or clears it if the reason is null. Reporting it again only updates the reason.</summary>
    /// <param name="nodes">The nodes that cause a problem of the whole process. Each gets an incident of its own.</param>
    public void Report(Problem problem, string? reason, string[]? nodes = null)
    {
        if (reason is not null && (IsUnknown(problem) || IsExpected(problem)))
            reason = null;
        lock (_lock)
        {
            if (!_states.TryGetValue(problem, out State? state))
                _states.Add(problem, state = new State());
            if (reason is null)
            {
                End(problem, state);
                return;
            }

            state.Since ??= _time.GetTimestamp();
            state.Nodes = nodes;
            state.Reason = StackFrame().Replace(reason, "").ReplaceLineEndings(" ").Visible();
            BeginIfDue(problem, state);
        }
    }

    /// <summary>
    /// Calls <paramref name="check"/> every second and for every request to <c>/health</c>, and reports its result. The callback must not
    /// block.
    /// </summary>
    public void Watch(Problem problem, Func<string?> check)
    {
        lock (_lock)
        {
            _states.TryAdd(problem, new State());
            _watches = [.. _watches, (problem, check)];
        }
    }

    /// <summary>Runs the checks, and returns the problems that exist now.</summary>
    public IReadOnlyList<ActiveProblem> Check()
    {
        // Use a separate lock, because checks take their own locks, and their owners may call Report while holding those.
        lock (_polling)
        {
            foreach ((Problem problem, Func<string?> check) in _watches)
                Report(problem, Run(check));
        }

        lock (_lock)
        {
            foreach ((Problem problem, State state) in _states)
                BeginIfDue(problem, state);
            return [.. from entry in _states where entry.Value.IsActive select new ActiveProblem(entry.Key, entry.Value.Reason!)];
        }
    }

    /// <summary>Returns the problems as of the last check, once for each node that they concern.</summary>
    public List<(Problem Problem, string? Node, string Reason)> ListByNode()
    {
        lock (_lock)
        {
            return
            [
                .. from entry in _states
                   where entry.Value.IsActive
                   from node in entry.Value.Nodes ?? (string?[])[entry.Key.Node]
                   select (entry.Key, node, entry.Value.Reason!),
            ];
        }
    }

    public Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        Check();
        return Task.FromResult(StepResult.Done);
    }

    private static string? Run(Func<string?> check)
    {
        try
        {
            return check();
        }
        catch (Exception exception)
        {
            return $"The health check failed: {exception.Message}";
        }
    }

    private void BeginIfDue(Problem problem, State state)
    {
        if (state is not { IsActive: false, Since: { } since } || _time.GetElapsedTime(since) < problem.Grace)
            return;
        state.IsActive = true;
        if (problem.Kind.IsLogged)
            Log.Begins(_logger, problem.Kind.Stops == ListenerRoles.None ? "Degraded" : "Unhealthy", problem.Name, state.Reason!);
    }

    private void End(Problem problem, State state)
    {
        if (state is { IsActive: true, Since: { } since } && problem.Kind.IsLogged)
        {
            string name = problem.Node is { } node ? $"{problem.Name}, node {node.AsName()}" : problem.Name;
            Log.Ends(_logger, name, (long)_time.GetElapsedTime(since).TotalSeconds);
        }

        (state.IsActive, state.Since, state.Reason) = (false, null, null);
    }

    private Measurement<int>[] Measure()
    {
        lock (_lock)
            return [.. _states.Select(static entry => new Measurement<int>(entry.Value.IsActive ? 1 : 0, Labels(entry.Key)))];
    }

    private static IEnumerable<KeyValuePair<string, object?>> Labels(Problem problem)
    {
        yield return new("problem", problem.Name);
        yield return new("status", problem.Kind.Stops == ListenerRoles.None ? "degraded" : "unhealthy");
        if (problem.Node is { } node)
            yield return new("node", node);
    }

    // Orleans includes the stack trace of a storage failure in the exception message. Our own text may follow the last frame.
    [GeneratedRegex(@"\r?\n( +at .*?\)(\+.*?\))?( in .*?:line \d+)?| *--- End of .*? ---)")]
    private static partial Regex StackFrame();

    private sealed class State
    {
        public long? Since { get; set; }

        public string? Reason { get; set; }

        public string[]? Nodes { get; set; }

        public bool IsActive { get; set; }
    }

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Warning, "{Status} ({Problem}): {Reason}")]
        public static partial void Begins(ILogger logger, string status, string problem, string reason);

        [LoggerMessage(2, LogLevel.Warning, "Resolved ({Problem}) after {Seconds} s.")]
        public static partial void Ends(ILogger logger, string problem, long seconds);
    }
}
