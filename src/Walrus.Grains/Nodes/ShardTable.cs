using System.Collections.Concurrent;
using System.Collections.Immutable;
using Walrus.Client.Committees;
using Walrus.Core.Challenges;
using Walrus.Core.Identifiers;
using Walrus.Storage.Slivers;

namespace Walrus.Grains.Nodes;

/// <summary>
/// The state of one node's shards, in memory. Each shard's grain writes its own row, and the node's repair writes its counters. Everything
/// else only reads. A shard without a row is settled, so a node starts without activating any of them.
/// </summary>
internal sealed class ShardTable(LocalNode node)
{
    private readonly ConcurrentDictionary<ShardIndex, ShardRow> _rows = new();

    public ShardRepair Repair
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    } = new([], [], 0);

    /// <summary>Whether the committee assigns the shard to this node, and a sliver written now would be kept.</summary>
    public bool TakesWrites(ShardIndex shard, CommitteeSnapshot committee) =>
        committee.HolderOf(shard).Name == node.Name && Find(shard)?.Phase != ShardPhase.Deleting;

    /// <summary>The shards that are known to lack a sliver of the blob.</summary>
    public ShardIndex[] Lacking(BlobId blob) => [.. _rows.Where(row => row.Value.Lacks(blob)).Select(static row => row.Key)];

    /// <summary>The row of a shard, or null if its grain has had nothing to do.</summary>
    public ShardRow? Find(ShardIndex shard) => _rows.GetValueOrDefault(shard);

    /// <summary>The row for the shard's grain to write. It outlives the activation.</summary>
    public ShardRow Open(ShardIndex shard) => _rows.GetOrAdd(shard, static _ => new ShardRow());
}

/// <summary>The repair that fills a node's shards.</summary>
/// <param name="Incoming">The shards that come from former owners.</param>
/// <param name="Lacking">The shards that are rebuilt from other shards.</param>
/// <param name="BlobsLeft">An estimate of the blobs that are still to be checked or healed.</param>
internal sealed record ShardRepair(ImmutableSortedSet<ShardIndex> Incoming, ImmutableSortedSet<ShardIndex> Lacking, long BlobsLeft);

/// <summary>The work in progress on a shard as a whole.</summary>
internal enum ShardPhase
{
    /// <summary>None.</summary>
    Settled,

    /// <summary>Its slivers are being deleted. It takes no writes, even if a new epoch has given it back to the node.</summary>
    Deleting,
}

/// <summary>The state of one shard. Safe for concurrent use.</summary>
internal sealed class ShardRow
{
    private readonly Lock _lock = new();
    private readonly HashSet<BlobId> _missing = [];
    private readonly List<ShardResponse> _responses = [];
    private volatile ShardPhase _phase;

    public ShardPhase Phase
    {
        get => _phase;
        // A full fence: the writer looks at the committee right afterwards.
        set => Interlocked.Exchange(ref _phase, value);
    }

    /// <summary>How many blobs in the healer's bounded queue this shard lacks.</summary>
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

    /// <summary>Keeps a response, and drops those of earlier epochs.</summary>
    public void AddResponse(ShardResponse response)
    {
        lock (_lock)
        {
            _responses.RemoveAll(kept => kept.Epoch < response.Epoch);
            _responses.Add(response);
        }
    }
}

/// <summary>A shard's response to a round of a storage challenge: its answers, or else the slivers that it lacks.</summary>
internal sealed record ShardResponse(Epoch Epoch, byte Round, ShardAnswers? Answers, ImmutableArray<SliverKey> Lacking);
