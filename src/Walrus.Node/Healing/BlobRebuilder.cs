using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Walrus.Client.Buffers;
using Walrus.Client.Committees;
using Walrus.Client.Reading;
using Walrus.Client.Recovery;
using Walrus.Client.StorageNodes;
using Walrus.Client.Work;
using Walrus.Core.Bcs;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Core.Recovery;
using Walrus.Core.Slivers;
using Walrus.Node.Expiry;
using Walrus.Node.Healing.Compact;
using Walrus.Node.Shards;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Slivers;

namespace Walrus.Node.Healing;

/// <summary>
/// Restores a node's missing parts of a blob. It fetches the metadata, and then the slivers that the shards' former owners have. It
/// recovers the remaining slivers from symbols or from the whole blob, whichever costs less. Column blobs have no recovery
/// symbols, so they are always decoded. It also reports inconsistent blobs.
/// </summary>
internal sealed partial class BlobRebuilder(
    BlobReader reader, SymbolRecovery bySymbols, WholeBlobRebuild byBlob, InconsistencyReporter reporter,
    CommitteeDirectory committees, ReadingCommittees reading, LedgerReplica replica, ILogger<BlobRebuilder> logger) : IDisposable
{
    private const int Rounds = 3;

    // Weights the cost of recovery symbols from nodes in this process. Their transfer is free, but each proof requires reading and hashing
    // a whole sliver, so symbols are cheaper only if few slivers are lost.
    private const int LocalProofFactor = 16;

    private static readonly TimeSpan DiskRetry = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<LocalNode, long> _healed = new(), _diskTriedAt = new();

    internal RepairBudget Budget { get; init; } = new(isPaused: static () => false, TimeProvider.System);

    internal ColumnRebuild Columns
    {
        get => field ?? throw new NotSupportedException("Only the rebuilder that the host registers can rebuild columns.");
        init;
    }

    internal NeededBlobs Needed { get; init; } = new();

    internal UnreadableBlobs Unreadable { get; } = new();

    /// <summary>The epoch in which the operator last accepted the loss of disks, or zero.</summary>
    internal Epoch DisksReplacedIn { get; set; }

    /// <summary>
    /// Fetches slivers from former owners. If null, the slivers of newly assigned shards are recovered like lost slivers.
    /// </summary>
    internal BundleTransfer? Transfer { get; init; }

    /// <summary>Fetches slivers from the other nodes of this process, if nothing else helps.</summary>
    internal NeighborTransfer? Neighbors { get; init; }

    /// <summary>
    /// Durably stores the parts of the blob that the node lacks, and returns the rebuilt shards. If the blob is inconsistent, this is
    /// reported to the ledger and the result is empty.
    /// </summary>
    /// <exception cref="BlobUnavailableException">Too few other nodes respond.</exception>
    /// <exception cref="InconsistencyNotCertifiedException">The blob is inconsistent, and too few nodes confirm that now.</exception>
    public async Task<IReadOnlyList<ShardIndex>> RebuildAsync(LocalNode node, BlobId blob, CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(node);
        IReadOnlyList<ShardIndex> rebuilt = await CompleteAsync(node, blob, cancellation);
        await node.Store.FlushAsync(cancellation);
        return rebuilt;
    }

    /// <summary>Works like <see cref="RebuildAsync"/>, but the caller must flush the store.</summary>
    internal async Task<IReadOnlyList<ShardIndex>> CompleteAsync(LocalNode node, BlobId blob, CancellationToken cancellation)
    {
        try
        {
            if (node.Store.HoldsAll(replica, blob, committees.ShardsOf(node.Name)))
                return [];
            RequireDisk(node);
            VerifiedBlobMetadata metadata = await FetchMetadataAsync(node, blob, cancellation);
            await TransferAsync(node, metadata, isLastResort: false);
            IReadOnlyList<ShardIndex> rebuilt = await RecoverAllAsync(node, metadata, cancellation);
            _healed.AddOrUpdate(node, 1, static (_, count) => count + 1);
            Unreadable.Remove(blob);
            return rebuilt;
        }
        catch (BlobUnavailableException exception)
        {
            if (await Needed.IncludeAsync(blob, cancellation))
                Unreadable.Add(node, exception, HasColumns(blob));
            else
                Unreadable.Remove(blob);

            // A local sliver counts as missing after a read error, but the error may have been temporary. Read such slivers again now, so
            // that the next rebuild can use them.
            foreach (ILocalStore store in node.Store.ListParts().OfType<ILocalStore>())
                await store.RetryUnreadableAsync(blob);
            throw;
        }
        catch (InconsistentSliverException exception)
        {
            Log.Inconsistent(logger, node.Name, blob, exception.Message);
            await reporter.ReportAsync(node, blob, exception.Proof, cancellation);
            return [];
        }
        catch (InconsistentBlobException ex) when (HasColumns(blob))
        {
            Log.Inconsistent(logger, node.Name, blob, ex.Message);
            await reporter.ReportColumnsAsync(node, blob, cancellation);
            return [];
        }
        finally
        {
            if (!Budget.IsStopped)
                await node.DropIfEndedAsync(replica, blob);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => Budget.Dispose();

    /// <summary>Returns the number of blobs for which the node has fetched or rebuilt data since startup.</summary>
    internal long CountHealed(LocalNode node) => _healed.GetValueOrDefault(node);

    /// <summary>
    /// Returns whether a failed read shows that the blob is permanently lost. A quorum of its holders must lack it, and it must predate a
    /// ledger restore or an accepted disk loss, because the disks could otherwise just be unmounted. Holders that have not attested do not
    /// count, because they know nothing about the old copies.
    /// </summary>
    internal bool ShowsLoss(Exception failure, Epoch restored, LocalNode? healing = null)
    {
        if (failure is not BlobUnavailableException unavailable)
            return false;
        HashSet<Uri> lacking = [.. unavailable.NodesRefusing(StorageNodeReason.MetadataNotFound)];
        Epoch? certified = replica.Read(machine => machine.FindBlob(unavailable.BlobId)?.InitialCertifiedEpoch);
        bool wasOnReplacedDisks = certified <= DisksReplacedIn;
        if (wasOnReplacedDisks)
        {
            // Also count nodes that lack only slivers, because one surviving disk can restore the metadata on every node.
            lacking.UnionWith(unavailable.NodesRefusing(StorageNodeReason.SliverNotFound));
            if (healing is not null && committees.Find(healing.Name) is { } self)
                lacking.Add(self.Url);
        }

        CommitteeSnapshot current = committees.Current;
        return replica.Read(machine =>
        {
            CommitteeSnapshot holders = machine.MovesWithShards(unavailable.BlobId) ? current.Previous ?? current : current;
            int shards = holders.Members
                .Where(member => lacking.Contains(member.Url) && machine.FindNode(member.NodeId)?.LastSyncDone >= holders.Epoch)
                .Sum(static member => member.Shards.Length);
            return (wasOnReplacedDisks || certified <= restored) && ShardWeights.IsQuorum(shards, holders.Parameters.Shards);
        });
    }

    /// <summary>
    /// Returns whether a column blob cannot be recovered for a reason outside this node. That requires responses from enough shards to
    /// read a full blob, because a node that is cut off learns nothing from a failure.
    /// </summary>
    internal bool AreColumnsLost(BlobId blob, Exception failure)
    {
        if (!HasColumns(blob))
            return false;
        if (failure is not BlobUnavailableException unavailable)
            return failure is InconsistencyNotCertifiedException;

        HashSet<Uri> silent = [.. unavailable.Failures.Where(MayPass).Select(static error => error.Node)];
        CommitteeSnapshot committee = committees.Current;
        int responding = committee.Members.Where(member => !silent.Contains(member.Url)).Sum(static member => member.Weight);
        return responding >= committee.Parameters.PrimarySymbols && !HeldRead.Explains(unavailable);
    }

    /// <summary>
    /// Returns whether a node may stop trying to rebuild a blob, because it is lost and nothing needs it. A blob that can be read is always
    /// rebuilt, because a storage challenge may ask for it. A node that did not answer may still have the missing columns.
    /// </summary>
    internal async Task<bool> MayGiveUpAsync(LocalNode node, BlobUnavailableException failure, Epoch restored)
    {
        bool isLost = ShowsLoss(failure, restored, node) || (AreColumnsLost(failure.BlobId, failure) && !failure.Failures.Any(MayPass));
        if (!isLost || await Needed.IncludeAsync(failure.BlobId, CancellationToken.None))
            return false;
        Log.GivesUp(logger, node.Name, failure.BlobId, failure.Message);
        return true;
    }

    private static bool MayPass(StorageNodeException error) =>
        error is NodeUnreachableException or StorageNodeRefusedException { IsTransient: true };

    private bool HasColumns(BlobId blob) => replica.Read(machine => machine.HasColumns(blob));

    /// <summary>
    /// Throws if the disk rejects writes, to avoid useless downloads. An occasional attempt is allowed, because only a write shows that the
    /// disk works again.
    /// </summary>
    private void RequireDisk(LocalNode node)
    {
        if (node.DiskFailure is not { } cause)
            return;
        if (_diskTriedAt.TryGetValue(node, out long triedAt) && Budget.Time.GetElapsedTime(triedAt) < DiskRetry)
            throw new IOException($"The node cannot store slivers: {cause}");
        _diskTriedAt[node] = Budget.Time.GetTimestamp();
    }

    private static ShardIndex[] ShardsOf(SliverKey[] keys) => [.. keys.Select(static key => key.Shard).Distinct()];

    private SliverKey[] Lost(LocalNode node, VerifiedBlobMetadata metadata) =>
    [
        .. committees.ShardsOf(node.Name)
            .SelectMany(shard => metadata.Axes.Select(axis => new SliverKey(metadata.BlobId, shard, axis)))
            .Except(node.Store.ListSlivers(metadata.BlobId)),
    ];

    /// <summary>
    /// Runs a repair step within the shared budget. If one of the node's disks stalls, the step releases its share of the budget and keeps
    /// running.
    /// </summary>
    private async Task RunStepAsync(LocalNode node, long bytes, Func<BoundedWork, Task> step)
    {
        Task? running = null;
        while (running is null)
        {
            await Budget.Stalls.WaitAsync(node);
            await Budget.RunAsync(bytes, work =>
            {
                node.ThrowIfStopped();
                if (Budget.Stalls.Affect(node))
                    return Task.CompletedTask;
                running = Task.Run(() => step(work));
                return Budget.Stalls.WatchAsync(node, running);
            });
        }

        await running;
    }

    private async Task<VerifiedBlobMetadata> FetchMetadataAsync(LocalNode node, BlobId blob, CancellationToken cancellationToken)
    {
        VerifiedBlobMetadata metadata = null!;
        await RunStepAsync(node, bytes: 0, async _ =>
            metadata = await reader.ReadMetadataAsync(blob, reading.For(blob), cancellationToken));
        await node.Store.PutMetadataAsync(blob, BcsFormat.ToBytes(metadata.Metadata), cancellationToken);
        return metadata;
    }

    private Task TransferAsync(LocalNode node, VerifiedBlobMetadata metadata, bool isLastResort)
    {
        // Former owners keep columns even after this node has attested without them.
        bool wantsAll = isLastResort && metadata.HasColumns;
        SliverKey[] incoming = Array.FindAll(Lost(node, metadata), key => wantsAll || node.Incoming.Contains(key.Shard));
        if (Transfer is null || incoming.Length == 0 || !replica.Read(machine => machine.MovesWithShards(metadata.BlobId)))
            return Task.CompletedTask;
        long bytes = BundleTransfer.MemoryOf(metadata, ShardsOf(incoming).Length);
        return RunStepAsync(node, bytes, work => Transfer.FetchAsync(node, metadata, incoming, isLastResort, work));
    }

    private async Task CopyFromNeighborsAsync(LocalNode node, VerifiedBlobMetadata metadata)
    {
        if (Neighbors is null)
            return;
        foreach (IGrouping<LocalNode, SliverKey> held in Neighbors.Find(node, metadata.BlobId, Lost(node, metadata)))
        {
            long bytes = BundleTransfer.MemoryOf(metadata, held.Count());
            await RunStepAsync(node, bytes, work => Neighbors.CopyAsync(node, metadata, held, work));
        }
    }

    private async Task<ShardIndex[]> RecoverAllAsync(LocalNode node, VerifiedBlobMetadata metadata, CancellationToken cancellationToken)
    {
        HashSet<ShardIndex> rebuilt = [];
        try
        {
            // Local slivers used for recovery may turn out to be damaged, and must then be recovered in another round.
            for (int round = 0; round < Rounds && Lost(node, metadata) is { Length: > 0 } lost; round++)
            {
                if (metadata.HasColumns)
                    await Columns.RebuildAsync(node, metadata, cancellationToken);
                else
                    await RecoverAsync(node, metadata, lost, cancellationToken);
                rebuilt.UnionWith(ShardsOf(lost));
            }
        }
        catch (BlobUnavailableException)
        {
            // If most shards have moved, a slow former owner may be the only source.
            await TransferAsync(node, metadata, isLastResort: true);
            await CopyFromNeighborsAsync(node, metadata);
            if (Lost(node, metadata).Length > 0)
                throw;
        }

        return [.. rebuilt];
    }

    private async Task RecoverAsync(LocalNode node, VerifiedBlobMetadata metadata, SliverKey[] lost, CancellationToken cancellationToken)
    {
        CommitteeSnapshot committee = reading.For(metadata.BlobId);
        long symbolBytes = lost.Sum(key => RecoveryCost.OfSliver(metadata, key.Axis));
        bool isWholeCheaper = RecoveryCost.OfBlob(metadata) < (reader.IsLocal(committee) ? LocalProofFactor : 1) * symbolBytes;
        if (isWholeCheaper && await TryWholeAsync(node, metadata, lost, cancellationToken))
            return;
        try
        {
            long cost = SymbolRecovery.CostOf(metadata, ShardsOf(lost).Length);
            await RunStepAsync(node, cost, _ => bySymbols.RecoverAsync(node, metadata, lost, committee, cancellationToken));
        }
        catch (BlobUnavailableException ex) when (!isWholeCheaper)
        {
            // Recovering a primary sliver needs symbols from two thirds of the shards, but reading the whole blob needs slivers from only
            // one third.
            Log.FewSymbols(logger, node.Name, metadata.BlobId, ex.Message);
            if (!await TryWholeAsync(node, metadata, lost, cancellationToken))
                throw;
        }
    }

    /// <summary>
    /// Rebuilds from the whole blob. Returns false if symbols are required, because the blob is too large for memory or its inconsistency
    /// must be proven.
    /// </summary>
    private async Task<bool> TryWholeAsync(
        LocalNode node, VerifiedBlobMetadata metadata, SliverKey[] lost, CancellationToken cancellationToken)
    {
        try
        {
            ShardIndex[] shards = ShardsOf(lost);
            long bytes = byBlob.MemoryOf(metadata, shards.Length);
            await RunStepAsync(node, bytes, work => byBlob.RebuildAsync(node, metadata, shards, work, cancellationToken));
            return true;
        }
        catch (Exception ex) when (ex is InconsistentBlobException or InvalidSliverException)
        {
            Log.Inconsistent(logger, node.Name, metadata.BlobId, ex.Message);
            return false;
        }
        catch (MemoryBudgetException exception)
        {
            Log.NoMemory(logger, node.Name, metadata.BlobId, exception.Message);
            return false;
        }
    }

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Warning, "Node {Node} finds blob {Blob} to be inconsistent: {Why}")]
        public static partial void Inconsistent(ILogger logger, string node, BlobId blob, string why);

        [LoggerMessage(2, LogLevel.Information, "Node {Node} reads blob {Blob} as a whole to recover its slivers: {Why}")]
        public static partial void FewSymbols(ILogger logger, string node, BlobId blob, string why);

        [LoggerMessage(3, LogLevel.Information, "Node {Node} cannot read blob {Blob} as a whole: {Why}")]
        public static partial void NoMemory(ILogger logger, string node, BlobId blob, string why);

        [LoggerMessage(4, LogLevel.Information, "Node {Node} does not rebuild blob {Blob}, which is lost and no longer needed: {Why}")]
        public static partial void GivesUp(ILogger logger, string node, BlobId blob, string why);
    }
}
