using System.Runtime.CompilerServices;
using Walrus.Client.Buffers;
using Walrus.Client.StorageNodes;
using Walrus.Client.Work;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Signatures;

namespace Walrus.Client.Writing;

/// <summary>
/// Uploads a blob to one node: sends the metadata and the missing slivers, and gets the confirmation. A small blob takes one request, and
/// so does a <see cref="NodeShare"/>. Otherwise there are separate steps, and the slivers are sent in bundles, or individually if the node
/// supports only the official routes.
/// </summary>
/// <param name="key">The node's signing key, if this process may sign for it.</param>
internal sealed class NodeUpload(
    UploadJob job, string name, IEnumerable<SliverPairIndex> pairs, StorageNodeClient client, BlsSecretKey? key)
{
    // A bundle of this size stays in the processor's cache while the node verifies it and then writes it.
    private const int BundleBytes = 2 << 20;

    // Once a bundle reaches this size, it ends at the first sliver that is not adjacent in memory. An in-process node can use a contiguous
    // buffer without copying it.
    private const int ContiguousBytes = 256 << 10;

    private const int MaxConcurrentBundles = 4;

    // Limits the bytes queued at an in-process node, which keeps its copy until it is written to disk, even if the upload was canceled.
    private const int MaxDirectBytesPerNode = 32 << 20;

    private static readonly ConditionalWeakTable<IInProcessNode, MemoryBudget> DirectBudgets = [];

    // The slots are in the same order as in a batch.
    private readonly SliverSlot[] _share =
        [.. from pair in pairs orderby pair.Value from axis in job.Metadata.Axes select new SliverSlot(pair, axis)];

    private SliverSlot[] _lacking = [];

    /// <summary>The name of the node.</summary>
    public string Name => name;

    /// <summary>The pairs for which the node lacks slivers. This is set by <see cref="PrepareAsync"/>.</summary>
    public SliverPairIndex[] LackingPairs => [.. _lacking.Select(static slot => slot.Pair).Distinct()];

    public NodeUploadHistory History => client.Uploads;

    private BlobId Blob => job.Metadata.BlobId;

    /// <summary>Returns whether the node runs in this process and can accept all its slivers in one call.</summary>
    public bool TakesDirectly(SliverBatch slivers) => client.FindInProcess() is not null && BundleLength(slivers) <= BundleBytes;

    /// <summary>Returns whether the node accepts its slivers before the blob is registered.</summary>
    public bool TakesUnregistered(SliverBatch slivers) =>
        key is not null && (client.FindInProcess() is null ? FitsInShare(slivers) : TakesDirectly(slivers));

    /// <summary>
    /// Performs the whole upload in one request and returns the confirmation. Returns null if the upload is too large or the node does not
    /// support this.
    /// </summary>
    public async Task<NodeConfirmation?> TrySendAtOnceAsync(SliverBatch slivers, CancellationToken cancellationToken)
    {
        // An in-process node copies the pieces into one buffer. For a large upload, that costs more than the additional requests.
        IInProcessNode? own = client.FindInProcess();
        if (own is not null && BundleLength(slivers) > BundleBytes && job.Options.IsRegistered)
            return null;
        if (own is not null && await TryStoreDirectlyAsync(own, slivers, cancellationToken).ConfigureAwait(false) is { } direct)
            return RequireEpoch(direct);
        if (!job.Options.IsRegistered)
        {
            return await RetryAsync(token => TrySendShareAsync(slivers, token), cancellationToken).ConfigureAwait(false)
                ?? throw new InvalidNodeAnswerException(client.Url, "The node takes no slivers before their blob is registered.");
        }

        return await OnceRegisteredAsync(SendAsync, cancellationToken).ConfigureAwait(false);

        async Task<NodeConfirmation?> SendAsync(CancellationToken token) =>
            (own is null ? await TrySendShareAsync(slivers, token).ConfigureAwait(false) : null)
            ?? await TrySendWholeBundleAsync(slivers, token).ConfigureAwait(false);
    }

    /// <summary>Sends the metadata and finds out which slivers the node lacks. Returns its confirmation if it lacks none.</summary>
    public async Task<NodeConfirmation?> PrepareAsync(CancellationToken cancellationToken)
    {
        StoreOutcome outcome = await OnceRegisteredAsync(
            token => client.PutMetadataAsync(Blob, job.MetadataBody, token), cancellationToken).ConfigureAwait(false);
        _lacking = _share;
        // If the metadata is new to the node, it cannot have any slivers yet.
        if (outcome != StoreOutcome.AlreadyStored)
            return null;
        try
        {
            return await ConfirmAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (StorageNodeRefusedException ex) when (ex.Reason == StorageNodeReason.MissingSlivers)
        {
            _lacking = await FindLackingAsync(cancellationToken).ConfigureAwait(false);
            return null;
        }
    }

    /// <summary>Sends the slivers of a batch that the node lacks.</summary>
    public async Task SendAsync(SliverBatch batch, CancellationToken cancellationToken)
    {
        List<SliverSlot> singles = [];
        List<List<SliverSlot>> bundles = Bundles(batch, _lacking.Where(slot => batch.Contains(slot.Pair)), endsAtGaps: true);
        await ForEachAsync(bundles, Math.Min(job.Options.TransfersPerNode, MaxConcurrentBundles), SendBundleAsync, cancellationToken)
            .ConfigureAwait(false);
        await ForEachAsync(singles, job.Options.TransfersPerNode, SendSliverAsync, cancellationToken).ConfigureAwait(false);

        async Task SendBundleAsync(List<SliverSlot> bundle, CancellationToken stop)
        {
            if (bundle.Count > 1
                && await TransferAsync(token => client.Bundles.TryPutAsync(Blob, batch.Entries(bundle), token), stop).ConfigureAwait(false))
                return;
            lock (singles)
                singles.AddRange(bundle);
        }

        Task SendSliverAsync(SliverSlot slot, CancellationToken stop) =>
            TransferAsync(token => client.PutSliverAsync(Blob, slot.Pair, slot.Axis, batch.Body(slot), token), stop);
    }

    /// <summary>Requests the node's confirmation.</summary>
    /// <exception cref="NodeInOtherEpochException">
    /// The confirmation is for another epoch, even after waiting for a lagging node.
    /// </exception>
    public Task<NodeConfirmation> ConfirmAsync(CancellationToken cancellationToken) => RetryAsync(
        async token => RequireEpoch(
            await TryConfirmDirectlyAsync(token).ConfigureAwait(false) ?? new NodeConfirmation(
                await client.GetConfirmationAsync(Blob, job.Persistence, job.Options.RegistrationWait, token).ConfigureAwait(false))),
        cancellationToken);

    private async Task<NodeConfirmation?> TrySendShareAsync(SliverBatch slivers, CancellationToken stop)
    {
        if (key is null || !FitsInShare(slivers))
            return null;
        List<ReadOnlyMemory<byte>[]> bundles = Bundles(slivers, _share, endsAtGaps: false).ConvertAll(bundle => slivers.Entries(bundle));
        bundles[0] = [job.MetadataEntry, .. bundles[0]];
        NodeConfirmation? confirmation = await client.Bundles.TryPutShareAsync(
            Blob, NodeShare.Join(bundles), job.Persistence, job.Options.IsRegistered, key, History.Progress, stop).ConfigureAwait(false);
        return confirmation is null ? null : RequireEpoch(confirmation);
    }

    private async Task<NodeConfirmation?> TrySendWholeBundleAsync(SliverBatch slivers, CancellationToken stop)
    {
        if (BundleLength(slivers) > SliverBundle.MaxBytes)
            return null;
        SignedMessage? signed = await client.Bundles.TryPutAndConfirmAsync(Blob, WholeBundle(slivers), job.Persistence, stop)
            .ConfigureAwait(false);
        return signed is null ? null : RequireEpoch(new NodeConfirmation(signed));
    }

    /// <summary>
    /// Requests a confirmation from a node in this process, without HTTP. Returns null if the node is remote, fails or hangs.
    /// </summary>
    private async Task<NodeConfirmation?> TryConfirmDirectlyAsync(CancellationToken stop)
    {
        if (client.FindInProcess() is not { } node)
            return null;
        try
        {
            TimeSpan timeout = client.Bundles.ConfirmTimeout([]);
            return await node.TryConfirmAsync(Blob, job.Persistence).WaitAsync(timeout, job.Time, stop).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            return null;
        }
    }

    /// <summary>
    /// Stores a bundle on an in-process node without HTTP. Returns null if the node fails or hangs, and the caller then retries over HTTP
    /// to learn the cause.
    /// </summary>
    private async Task<NodeConfirmation?> TryStoreDirectlyAsync(IInProcessNode node, SliverBatch slivers, CancellationToken stop)
    {
        ReadOnlyMemory<byte>[] body = WholeBundle(slivers);
        MemoryBudget budget = DirectBudgets.GetOrAdd(node, static (_, time) => new MemoryBudget(MaxDirectBytesPerNode, time), job.Time);
        TimeSpan timeout = client.Bundles.ConfirmTimeout(body);
        try
        {
            MemoryLease lease = await budget.TakeAsync(body.Sum(static piece => piece.Length), timeout, stop).ConfigureAwait(false);
            return await StoreAsync(lease).WaitAsync(timeout, job.Time, stop).ConfigureAwait(false);
        }
        catch (Exception ex) when (ex is TimeoutException or MemoryBudgetException)
        {
            return null;
        }

        async Task<NodeConfirmation?> StoreAsync(MemoryLease lease)
        {
            using (lease)
                return await node.TryStoreAsync(job.Metadata, body, job.Persistence, job.Options.IsRegistered).ConfigureAwait(false);
        }
    }

    private long BundleLength(SliverBatch slivers) => job.MetadataEntry.Length + _share.Sum(slot => (long)slivers.EntryLength(slot));

    private ReadOnlyMemory<byte>[] WholeBundle(SliverBatch slivers) => [job.MetadataEntry, .. slivers.Entries(_share)];

    private bool FitsInShare(SliverBatch slivers) =>
        BundleLength(slivers) + _share.Length * NodeShare.PrefixLength <= NodeShare.MaxBytes
        && Array.TrueForAll(_share, slot => slivers.EntryLength(slot) <= BundleBytes);

    private NodeConfirmation RequireEpoch(NodeConfirmation confirmation)
    {
        Epoch signed = ProtocolMessage.ParsePrefix(confirmation.Message.Span).Epoch;
        return signed == job.Epoch ? confirmation : throw new NodeInOtherEpochException(client.Url, signed, job.Epoch);
    }

    private async Task<SliverSlot[]> FindLackingAsync(CancellationToken cancellationToken)
    {
        StoredStatus[] statuses = new StoredStatus[_share.Length];
        await ForEachAsync(
            Enumerable.Range(0, _share.Length), job.Options.TransfersPerNode, QueryAsync, cancellationToken).ConfigureAwait(false);
        return [.. _share.Where((_, i) => statuses[i] != StoredStatus.Stored)];

        async Task QueryAsync(int i, CancellationToken stop) =>
            statuses[i] = await RetryAsync(
                token => client.GetSliverStatusAsync(Blob, _share[i].Pair, _share[i].Axis, token), stop).ConfigureAwait(false);
    }

    /// <summary>Groups slivers of a batch into bundles. An oversized sliver gets a bundle of its own.</summary>
    private static List<List<SliverSlot>> Bundles(SliverBatch batch, IEnumerable<SliverSlot> slots, bool endsAtGaps)
    {
        List<List<SliverSlot>> bundles = [];
        long bytes = 0;
        foreach (SliverSlot slot in slots)
        {
            if (bundles.Count == 0 || bytes + batch.EntryLength(slot) > BundleBytes
                || (endsAtGaps && bytes >= ContiguousBytes && !batch.AreAdjacent(bundles[^1][^1], slot)))
            {
                bundles.Add([]);
                bytes = 0;
            }

            bundles[^1].Add(slot);
            bytes += batch.EntryLength(slot);
        }

        return bundles;
    }

    // The first failure cancels the remaining requests, because the upload to a node succeeds or fails as a whole.
    private static Task ForEachAsync<T>(
        IEnumerable<T> items, int concurrency, Func<T, CancellationToken, Task> act, CancellationToken cancellationToken) =>
        Parallel.ForEachAsync(
            items, new ParallelOptions { MaxDegreeOfParallelism = concurrency, CancellationToken = cancellationToken },
            (item, token) => new ValueTask(act(item, token)));

    private async Task<T> TransferAsync<T>(Func<CancellationToken, Task<T>> request, CancellationToken cancellationToken)
    {
        await job.Transfers.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            T response = await RetryAsync(request, cancellationToken).ConfigureAwait(false);
            History.Progress.Record();
            return response;
        }
        finally
        {
            job.Transfers.Release();
        }
    }

    /// <summary>Repeats a request until the node has learned of the registration.</summary>
    private async Task<T> OnceRegisteredAsync<T>(Func<CancellationToken, Task<T>> request, CancellationToken cancellationToken)
    {
        long start = job.Time.GetTimestamp();
        Backoff backoff = job.NewBackoff();
        while (true)
        {
            try
            {
                return await RetryAsync(request, cancellationToken).ConfigureAwait(false);
            }
            catch (StorageNodeException ex)
                when (UploadFailure.IsUnregistered(ex) && job.Time.GetElapsedTime(start) < job.Options.RegistrationWait)
            {
                await backoff.PauseAsync(cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private async Task<T> RetryAsync<T>(Func<CancellationToken, Task<T>> request, CancellationToken cancellationToken)
    {
        Backoff backoff = job.NewBackoff();
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                return await request(cancellationToken).ConfigureAwait(false);
            }
            catch (StorageNodeException ex) when (attempt < job.Options.Attempts && UploadFailure.IsTransient(ex))
            {
                await backoff.PauseAsync(cancellationToken).ConfigureAwait(false);
            }
        }
    }
}
