using System.Diagnostics.CodeAnalysis;
using Walrus.S3.Model;

namespace Walrus.S3.Content;

/// <summary>
/// Copies an object's segments in order. Each segment starts loading while the end of the previous one is sent, so the client does not wait
/// for the disk at every blob.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "A semaphore needs no disposal unless its wait handle is used.")]
internal sealed class Relay
{
    /// <summary>
    /// A segment starts when this many bytes of the previous segment remain. Those bytes have usually been fetched by then.
    /// </summary>
    public const int LeadBytes = 8 << 20;

    /// <summary>
    /// The maximum number of segments that start early. Each holds memory that the previous segment may still need, so too many could block
    /// all reads. With more downloads than this, the server is busy anyway.
    /// </summary>
    public const int MaxEarlyStarts = 2;

    private readonly SemaphoreSlim _earlyStarts = new(MaxEarlyStarts);

    /// <summary>
    /// Copies one segment. The sink waits for <paramref name="turn"/>, which completes when all earlier bytes have been written.
    /// </summary>
    public delegate Task Copy(ByteSink sink, Task turn, CancellationToken cancellationToken);

    public async Task RunAsync(
        IEnumerable<(long Length, bool HasColumns, Copy Copy)> segments, ByteSink sink, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Leg? latest = null;
        bool mayOverlap = false;
        try
        {
            foreach ((long length, bool hasColumns, Copy copy) in segments)
            {
                Task before = latest?.Done ?? Task.CompletedTask;
                bool startsEarly = latest is not null && ((mayOverlap && hasColumns) || await latest.NearsEndAsync());
                using Permit? permit = startsEarly ? TryTakePermit() : null;

                // Load two column blobs at a time, so that one is fetched while the other is decoded. Blobs with the full encoding need
                // too much memory for that. The first blob loads alone until it is nearly sent, so that the response starts sooner.
                mayOverlap = hasColumns && latest is not null;
                if (permit is null)
                    await before;
                latest = new Leg(length, copy, before, sink, stop.Token);
                await before;
            }

            await (latest?.Done ?? Task.CompletedTask);
        }
        finally
        {
            // Cancel any segment that is still running after a failure, so that it does not write to the sink later.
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

        /// <summary>Waits until the segment is near its end. Returns false if it has already completed.</summary>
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
                // Nothing has been written yet, so retry when the earlier segments have been sent. With a slow client, the failure may have
                // cleared by then.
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
