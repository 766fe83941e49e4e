using System.Collections.Concurrent;
using System.Diagnostics;

namespace Walrus.Support.Hosts;

/// <summary>A line that a service printed, or a record of its start or exit.</summary>
public sealed record LogLine(DateTimeOffset Time, string Host, string Text)
{
    public override string ToString() => $"{Time:HH:mm:ss.f} {Host,-9} {Text}";
}

/// <summary>A supervised program. It is restarted five seconds after it exits, unless its exit code was 0 or 2.</summary>
public sealed class HostService
{
    private static readonly TimeSpan RestartDelay = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan WaitLimit = TimeSpan.FromMinutes(5);

    private readonly ConcurrentQueue<LogLine> _log = new();
    private readonly Action<string> _serverLog = ServerLog.Open();
    private readonly ConcurrentQueue<int> _exits = new();
    private volatile Run _run = new();
    private volatile TaskCompletionSource _stopping = new();
    private Task _supervising = Task.CompletedTask;

    internal HostService(TestHost host, IReadOnlyList<string> command, IReadOnlyDictionary<string, string>? environment)
    {
        Host = host;
        Command = [.. command];
        Environment = new(environment ?? new Dictionary<string, string>());
    }

    public TestHost Host { get; }

    /// <summary>The program and its arguments. Changes take effect at the next start.</summary>
    public List<string> Command { get; }

    /// <summary>The environment variables. Changes take effect at the next start.</summary>
    public Dictionary<string, string> Environment { get; }

    /// <summary>The output of all runs.</summary>
    public IReadOnlyCollection<LogLine> Log => _log;

    /// <summary>The exit code of each run that has ended.</summary>
    public IReadOnlyCollection<int> Exits => _exits;

    /// <summary>Whether the current run has printed a line with this text.</summary>
    public bool HasPrinted(string text) => _run.Lines.Any(line => line.Contains(text, StringComparison.Ordinal));

    /// <summary>Waits until the current run, or a later one, has printed a line that matches.</summary>
    public async Task WaitForLineAsync(Func<string, bool> matches)
    {
        await Waiting.Until(
            $"the service on {Host} prints a line", () => _run.Lines.Any(matches) || _supervising.IsCompleted, Printed, WaitLimit);
        Assert.True(_run.Lines.Any(matches), $"The service on {Host} has ended without the expected line. {Printed()}");

        string Printed() => $"It printed:\n{string.Join('\n', _log)}";
    }

    /// <summary>Starts a service that was stopped or killed.</summary>
    public void Start()
    {
        if (!_supervising.IsCompleted)
            throw new InvalidOperationException($"The service on {Host} is already running.");
        _stopping = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _supervising = SuperviseAsync();
    }

    /// <summary>Sends SIGTERM and waits for the exit. The service stays down.</summary>
    public Task StopAsync() => EndAsync("TERM");

    /// <summary>Sends SIGKILL and waits for the exit. The service stays down.</summary>
    public Task KillAsync() => EndAsync("KILL");

    /// <summary>Returns the peak resident memory of the running process.</summary>
    public async Task<long> GetPeakBytesAsync()
    {
        string kibibytes = await Host.RunAsync($"awk '/^VmHWM/ {{ print $2 }}' /proc/{await _run.ProcessId.Task}/status");
        return 1024 * long.Parse(kibibytes, System.Globalization.CultureInfo.InvariantCulture);
    }

    /// <summary>Returns the processor time that the running process has used.</summary>
    public async Task<TimeSpan> GetProcessorTimeAsync()
    {
        string ticks = await Host.RunAsync($"awk '{{ print $14 + $15 }}' /proc/{await _run.ProcessId.Task}/stat");
        return TimeSpan.FromMilliseconds(10 * long.Parse(ticks, System.Globalization.CultureInfo.InvariantCulture));
    }

    /// <summary>Sends a signal. For example, <c>KILL</c> simulates a crash, after which the service restarts.</summary>
    public async Task SignalAsync(string signal)
    {
        Run run = _run;
        // The process may exit at any moment, so a failure is ignored.
        if (await run.ProcessId.Task is { } id && !run.HasEnded)
            await Host.TryRunAsync($"kill -{signal} {id}");
    }

    private async Task EndAsync(string signal)
    {
        lock (_log)
            _stopping.TrySetResult();
        await SignalAsync(signal);
        await _supervising;
    }

    private async Task SuperviseAsync()
    {
        TimeProvider time = TimeProvider.System;
        while (TryStartRun() is { } run && await RunOnceAsync(run) is not (0 or 2))
        {
            _run = new Run { HasEnded = true };
            _run.ProcessId.SetResult(null);
            await _stopping.Task.WaitAsync(RestartDelay, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private Run? TryStartRun()
    {
        lock (_log)
            return _stopping.Task.IsCompleted ? null : _run = new Run();
    }

    private async Task<int> RunOnceAsync(Run run)
    {
        Note("[started]");
        // The first line of output is the process id in the host's PID namespace.
        string[] shell = ["env", "-C", Host.Folder, "sh", "-c", "echo $$; exec \"$@\" 2>&1", "sh"];
        using Process process = Host.Sandbox.Start([.. shell, .. Command], Environment);
        run.ProcessId.SetResult(await process.StandardOutput.ReadLineAsync());
        while (await process.StandardOutput.ReadLineAsync() is { } line)
        {
            Note(line);
            run.Lines.Enqueue(line);
        }

        await process.WaitForExitAsync();
        run.HasEnded = true;
        _exits.Enqueue(process.ExitCode);
        Note($"[exited with code {process.ExitCode}] {await process.StandardError.ReadToEndAsync()}".TrimEnd());
        return process.ExitCode;
    }

    private void Note(string text)
    {
        _log.Enqueue(new LogLine(TimeProvider.System.GetUtcNow(), Host.Name, text));
        _serverLog($"[{Host.Name}] {text}");
    }

    private sealed class Run
    {
        public TaskCompletionSource<string?> ProcessId { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public ConcurrentQueue<string> Lines { get; } = new();

        public bool HasEnded { get; set; }
    }
}
