using System.Collections.Concurrent;
using System.Collections.Immutable;
using Walrus.Client.Committees;
using Walrus.Core.Challenges;
using Walrus.Core.Identifiers;
using Walrus.Storage.Slivers;

namespace Walrus.Runtime.Nodes;

/// <summary>
/// The in-memory state of one node's shards, with one row per shard. The node's healer updates a row's repair counters and its list of
/// missing blobs. The shard's grain updates the rest. A shard without a row has no work in progress, so a node can start without activating
/// any shard grains.
/// </summary>
internal sealed class ShardTable(LocalNode node)
{
    private readonly ConcurrentDictionary<ShardIndex, ShardRow> _rows = new();
    private object? _repairedStore;

    public ShardRepair Repair
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    } = new([], [], 0);

    /// <summary>The id of the store to which the repair progress belongs. Null until the node has examined its store.</summary>
    public Guid? RepairedStore
    {
        get => Volatile.Read(ref _repairedStore) as Guid?;
        set => Volatile.Write(ref _repairedStore, value);
    }

    /// <summary>Returns whether the shard is assigned to this node and currently accepts writes.</summary>
    public bool TakesWrites(ShardIndex shard, CommitteeSnapshot committee) =>
        committee.HolderOf(shard).Name == node.Name && Find(shard)?.Phase != ShardPhase.Deleting;

    /// <summary>Returns the shards that are known to lack a sliver of the blob.</summary>
    public ShardIndex[] Lacking(BlobId blob) => [.. _rows.Where(row => row.Value.Lacks(blob)).Select(static row => row.Key)];

    /// <summary>Returns the row of a shard, or null if it has none.</summary>
    public ShardRow? Find(ShardIndex shard) => _rows.GetValueOrDefault(shard);

    /// <summary>Returns a shard's row for writing. The row outlives the activation of the shard's grain.</summary>
    public ShardRow Open(ShardIndex shard) => _rows.GetOrAdd(shard, static _ => new ShardRow());
}

/// <summary>The state of the repair that fills a node's shards.</summary>
/// <param name="Incoming">The shards that come from former owners.</param>
/// <param name="Lacking">The shards that are rebuilt from other shards.</param>
/// <param name="BlobsLeft">The estimated number of blobs that still have to be checked or healed.</param>
internal sealed record ShardRepair(ImmutableSortedSet<ShardIndex> Incoming, ImmutableSortedSet<ShardIndex> Lacking, long BlobsLeft)
{
    /// <summary>The node's shards in the latest epoch that it has entered, or null if it has not entered an epoch yet.</summary>
    public ImmutableSortedSet<ShardIndex>? Covered { get; init; }
}

/// <summary>The work in progress on a shard as a whole.</summary>
internal enum ShardPhase
{
    /// <summary>No work is in progress.</summary>
    Settled,

    /// <summary>
    /// The shard's slivers are being deleted. It accepts no writes, even if a new epoch has assigned it to the node again.
    /// </summary>
    Deleting,
}

/// <summary>The state of one shard. Safe for concurrent use.</summary>
internal sealed class ShardRow
{
    private readonly Lock _lock = new();
    private readonly HashSet<BlobId> _missing = [];
    private readonly List<ShardResponse> _responses = [];
    private volatile ShardPhase _phase;

    /// <summary>
    /// Hold this lock while checking the store for a blob and updating this row, so that both happen atomically. Reading the row needs no
    /// lock.
    /// </summary>
    public Lock CheckLock { get; } = new();

    public ShardPhase Phase
    {
        get => _phase;
        // This needs a full memory fence, because the writer reads the committee right afterwards.
        set => Interlocked.Exchange(ref _phase, value);
    }

    /// <summary>The number of blobs that this shard lacks, counting only the blobs in the healer's bounded queue.</summary>
    public int MissingCount
    {
        get
        {
            lock (_lock)
                return _missing.Count;
        }
    }

    public bool Lacks(BlobId blob)
    {
        lock (_lock)
            return _missing.Contains(blob);
    }

    public void AddMissing(BlobId blob)
    {
        lock (_lock)
            _missing.Add(blob);
    }

    public void RemoveMissing(BlobId blob)
    {
        lock (_lock)
        {
            if (_missing.Remove(blob) && _missing.Count == 0)
                _missing.TrimExcess();
        }
    }

    public ShardResponse? FindResponse(Epoch epoch, byte round)
    {
        lock (_lock)
            return _responses.Find(response => response.Epoch == epoch && response.Round == round);
    }

    /// <summary>Stores a response, and drops the responses from earlier epochs.</summary>
    public void AddResponse(ShardResponse response)
    {
        lock (_lock)
        {
            _responses.RemoveAll(kept => kept.Epoch < response.Epoch);
            _responses.Add(response);
        }
    }
}

/// <summary>A shard's response to a round of a storage challenge. It contains either the shard's answers or its missing slivers.</summary>
internal sealed record ShardResponse(Epoch Epoch, byte Round, ShardAnswers? Answers, ImmutableArray<SliverKey> Lacking);
