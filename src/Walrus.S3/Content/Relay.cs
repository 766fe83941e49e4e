using System.Diagnostics.CodeAnalysis;
using Walrus.S3.Model;

namespace Walrus.S3.Content;

/// <summary>
/// Copies an object's segments in order. Each starts while the end of the one before it is sent, so the client does not wait for the
/// disk at every blob.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "A semaphore needs no disposal unless its wait handle is used.")]
internal sealed class Relay
{
    /// <summary>A segment starts when this much of the one before it is left. Those bytes are usually fetched by then.</summary>
    public const int LeadBytes = 8 << 20;

    /// <summary>
    /// An early segment holds memory that the one before it may still need, so many of them could block all reads. More downloads than
    /// this keep the server busy anyway.
    /// </summary>
    public const int MaxEarlyStarts = 2;

    private readonly SemaphoreSlim _earlyStarts = new(MaxEarlyStarts);

    /// <summary>Copies one segment. The sink waits for <paramref name="turn"/>, which ends when all earlier bytes are written.</summary>
    public delegate Task Copy(ByteSink sink, Task turn, CancellationToken cancellationToken);

    public async Task RunAsync(IEnumerable<(long Length, Copy Copy)> segments, ByteSink sink, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Leg? latest = null;
        try
        {
            foreach ((long length, Copy copy) in segments)
            {
                Task before = latest?.Done ?? Task.CompletedTask;
                using Permit? permit = latest is not null && await latest.NearsEndAsync() ? TryTakePermit() : null;
                if (permit is null)
                    await before;
                latest = new Leg(length, copy, before, sink, stop.Token);
                await before;
            }

            await (latest?.Done ?? Task.CompletedTask);
        }
        finally
        {
            // After a failure, a segment may still be running. It must not outlive the sink.
            await stop.CancelAsync();
            await (latest?.Done ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private Permit? TryTakePermit() => _earlyStarts.Wait(0) ? new Permit(_earlyStarts) : null;

    private sealed class Permit(SemaphoreSlim permits) : IDisposable
    {
        public void Dispose() => permits.Release();
    }

    private sealed class Leg
    {
        private readonly TaskCompletionSource _nearsEnd = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly Task _turn;
        private readonly ByteSink _sink;
        private long _left;

        public Leg(long length, Copy copy, Task turn, ByteSink sink, CancellationToken cancellationToken)
        {
            (_left, _turn, _sink) = (length, turn, sink);
            Done = CopyAsync(copy, cancellationToken);
        }

        public Task Done { get; }

        /// <summary>Returns false if the segment has ended instead.</summary>
        public async Task<bool> NearsEndAsync()
        {
            await Task.WhenAny(_nearsEnd.Task, Done);
            return !Done.IsCompleted;
        }

        private async Task CopyAsync(Copy copy, CancellationToken cancellationToken)
        {
            try
            {
                await copy(WriteAsync, _turn, cancellationToken);
            }
            catch (Exception) when (!_turn.IsCompleted)
            {
                // Nothing was written yet, and the cause may be gone when a slow client gets here. If not, it fails again.
                await _turn;
                await copy(WriteAsync, _turn, cancellationToken);
            }
        }

        private async ValueTask WriteAsync(ReadOnlyMemory<byte> bytes)
        {
            await _turn;
            if ((_left -= bytes.Length) <= LeadBytes)
                _nearsEnd.TrySetResult();
            await _sink(bytes);
        }
    }
}
