using Walrus.Core.Encoding;
using Walrus.Core.Metadata;
using Walrus.Core.Slivers;

namespace Walrus.Client.Work;

/// <summary>
/// Verifies the slivers of one blob. Slivers that arrive during a verification are batched, because short slivers are much cheaper to
/// verify together: a quarter of the cost at 1000 shards. This class is thread-safe.
/// </summary>
/// <param name="work">Runs the verification.</param>
internal sealed class SliverVerificationQueue(VerifiedBlobMetadata metadata, BoundedWork work)
{
    private readonly Lock _gate = new();
    private List<Entry> _waiting = [];
    private bool _isRunning;

    /// <summary>Verifies that a sliver belongs to the blob. Its memory must stay valid until the task completes.</summary>
    /// <exception cref="InvalidSliverException">The sliver is invalid.</exception>
    public async Task VerifyAsync(Sliver sliver)
    {
        Entry entry = new(sliver);
        bool isFirst;
        lock (_gate)
        {
            _waiting.Add(entry);
            isFirst = !_isRunning;
            _isRunning = true;
        }

        // The loop is not awaited, because it continues for later callers. Each caller receives failures through its own entry.
        if (isFirst)
            _ = WorkOffAsync();
        SliverFault fault = await entry.Fault.Task.ConfigureAwait(false);
        if (fault != SliverFault.None)
            throw new InvalidSliverException(fault, sliver.Axis, sliver.Index, metadata.BlobId);
    }

    private async Task WorkOffAsync()
    {
        while (TakeWaiting() is { } batch)
        {
            try
            {
                await work.RunAsync(() => Verify(batch), CancellationToken.None).ConfigureAwait(false);
            }
            catch (Exception exception)
            {
                batch.ForEach(entry => entry.Fault.TrySetException(exception));
            }
        }
    }

    private List<Entry>? TakeWaiting()
    {
        lock (_gate)
        {
            List<Entry> batch = _waiting;
            _isRunning = batch.Count > 0;
            if (!_isRunning)
                return null;
            _waiting = [];
            return batch;
        }
    }

    private void Verify(List<Entry> batch)
    {
        EncodingOptions options = new() { MaxDegreeOfParallelism = work.Slots };
        SliverFault[] faults = SliverVerifier.Check([.. batch.Select(entry => entry.Sliver)], metadata, options);
        for (int i = 0; i < faults.Length; i++)
            batch[i].Fault.SetResult(faults[i]);
    }

    private sealed record Entry(Sliver Sliver)
    {
        public TaskCompletionSource<SliverFault> Fault { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
