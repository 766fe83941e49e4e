using System.Runtime.InteropServices;
using Microsoft.Extensions.Hosting;
using Walrus.Core.Platforms;

namespace Walrus.Hosting.Process;

/// <summary>
/// Handles Ctrl-C and SIGTERM from the very start of the process. If shutdown takes too long, the process exits immediately. That is safe
/// because all acknowledged data is already on disk.
/// </summary>
internal sealed class StopRequest : IHostLifetime, IDisposable
{
    /// <summary>The time that a shutdown may take besides its drain. The manual promises 15 seconds, which include the exit.</summary>
    public static readonly TimeSpan AfterDrain = TimeSpan.FromSeconds(14);

    private readonly CancellationTokenSource _source = new();
    private readonly ManualResetEventSlim _ended = new();
    private readonly PosixSignalRegistration[] _signals;
    private readonly PosixSignalRegistration? _hangUp = HangUp.KeepServiceRunning();
    private int _requests;

    public StopRequest()
    {
        PosixSignal[] signals = [PosixSignal.SIGINT, PosixSignal.SIGTERM, PosixSignal.SIGQUIT];
        _signals = [.. signals.Select(signal => PosixSignalRegistration.Create(signal, OnSignal))];
        if (Environment.GetEnvironmentVariable(WindowsProcess.StopWithInputVariable) is not null)
            new Thread(StopWithInput) { IsBackground = true, Name = "input" }.Start();
    }

    /// <summary>Cancelled when the process has to stop.</summary>
    public CancellationToken Token => _source.Token;

    /// <summary>Whether a stop was requested.</summary>
    public bool IsMade => _source.IsCancellationRequested;

    /// <summary>The time that requests may take to finish. It is zero until the server serves any.</summary>
    public TimeSpan Drain { get; set; }

    /// <inheritdoc/>
    public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (PosixSignalRegistration signal in _signals)
            signal.Dispose();
        _hangUp?.Dispose();
        _ended.Set();
    }

    /// <summary>Ends the process if a shutdown that has begun takes too long, and then prints its cause.</summary>
    public void EndInTime(int exitCode, string? cause) => EndAfter(AfterDrain, exitCode, cause);

    /// <summary>Keeps a requested shutdown from spending the unused part of its drain on anything else.</summary>
    public void EndDrain()
    {
        if (IsMade)
            EndInTime(exitCode: 0, cause: null);
    }

    private void EndAfter(TimeSpan limit, int exitCode, string? cause)
    {
        // Use a dedicated thread, because an exhausted thread pool may be the reason why the shutdown is slow.
        new Thread(Wait) { IsBackground = true, Name = "stop" }.Start();

        void Wait()
        {
            if (_ended.Wait(limit))
                return;
            if (cause is not null)
                Console.Error.WriteLine(cause);
            ProcessExit.Now(exitCode);
        }
    }

    private void OnSignal(PosixSignalContext context)
    {
        context.Cancel = true;
        Stop();
    }

    private void StopWithInput()
    {
        using Stream input = Console.OpenStandardInput();
        input.CopyTo(Stream.Null);
        Stop();
    }

    private void Stop()
    {
        if (Interlocked.Increment(ref _requests) > 1)
            return;
        EndAfter(Drain + AfterDrain, exitCode: 0, cause: null);
        _source.Cancel();
    }
}
