using System.Collections.Concurrent;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Signatures;
using Walrus.Grains.Contracts.Nodes;
using Walrus.Grains.Ledger;
using Walrus.Grains.Nodes.Shards;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Blocks;
using Walrus.Storage.Bookmarks;
using Walrus.Storage.Disks;
using Walrus.Storage.Slivers;

namespace Walrus.Grains.Nodes;

/// <summary>A storage node that this process hosts: its identity and its disk. Everything else about it is on the ledger.</summary>
public sealed class LocalNode
{
    private const long LeastFreeBytes = 64 << 10;

    private readonly List<BlsSecretKey> _rotated = [];
    private volatile bool _stopped;

    /// <summary>Creates a running node.</summary>
    public LocalNode()
    {
        Shards = new ShardTable(this);
        Incoming = new IncomingShards { Table = Shards };
    }

    /// <summary>Name its operator gave it: the key of its grains.</summary>
    public required string Name { get; init; }

    /// <summary>Position in the genesis.</summary>
    public required int Index { get; init; }

    /// <summary>Base URL it is reached at.</summary>
    public required Uri Url { get; init; }

    /// <summary>Signs confirmations and other protocol messages, until a committee has a later key of this node.</summary>
    public required BlsSecretKey ProtocolKey { get; init; }

    /// <summary>Pays for and signs the node's transactions.</summary>
    public required Ed25519Account Account { get; init; }

    /// <summary>Where its slivers rest.</summary>
    public required ISliverStore Store { get; init; }

    /// <summary>Remembers which ledger the slivers belong to.</summary>
    public ILedgerBookmark Bookmark { get; init; } = new MemoryLedgerBookmark();

    /// <summary>Whether this process was started to continue with a ledger that lacks blocks which the node followed.</summary>
    public bool LedgerWasRestored { get; init; }

    /// <summary>Shards that it is being given.</summary>
    public IncomingShards Incoming { get; }

    /// <summary>Reads its second, third or later protocol key; null if it has not been made.</summary>
    internal Func<int, BlsSecretKey?> FindRotatedKey { get; init; } = static _ => null;

    /// <summary>Called after each save of the node's state, which includes the grace period of a restore.</summary>
    internal Action? OnStateSaved { get; set; }

    /// <summary>Maps a bookmark that a restore could not rewind on its disk to the block at which it belongs.</summary>
    internal Func<BlockHeader, BlockHeader> CorrectBookmark { get; set; } = static block => block;

    /// <summary>The state of its shards, as their grains have written it.</summary>
    internal ShardTable Shards { get; }

    /// <summary>Blobs that have ended but may not be deleted yet, with the block and the epoch in which the node saw that.</summary>
    internal ConcurrentDictionary<BlobId, (ulong Height, Epoch Epoch)> Ended { get; } = new();

    internal RunningDeletions Deletions { get; } = new();

    /// <summary>Why it does not follow the ledger; null while it does.</summary>
    internal string? FollowingFailure { get; set; }

    /// <summary>Why a rotated key cannot be read; null if all can.</summary>
    internal string? KeyFailure { get; private set; }

    /// <summary>The disk of its slivers; null if they are kept elsewhere.</summary>
    internal DriveInfo? Disk { get; init; }

    /// <summary>Why it cannot store slivers; null if it can. A full disk counts before a write has failed.</summary>
    internal string? DiskFailure => Store.GetStatistics().Unwritable
        ?? (Disk is { IsReady: true, AvailableFreeSpace: < LeastFreeBytes } ? "its disk is full" : null);

    /// <summary>Whether one of its disks does not respond. Only a process with <c>--disks</c> notices that.</summary>
    internal bool IsDiskHung => Store is MultiDiskStore spread && spread.Disks.InService.Any(static disk => disk.Monitor.IsHung);

    /// <summary>Whether its slivers belong to another ledger.</summary>
    internal bool HasForeignSlivers { get; set; }

    /// <summary>Its behaviour in storage challenges (development controls).</summary>
    public ChallengeConduct Conduct { get; set; }

    /// <summary>How far the clock is off by which it takes part in storage challenges (development controls).</summary>
    public TimeSpan ClockError { get; set; }

    /// <summary>Whether it is drained, or stopped by a development control. Then it answers nothing and signs nothing.</summary>
    public bool Stopped
    {
        get => _stopped;
        set => _stopped = value;
    }

    /// <summary>Call this right before signing: the node may have been stopped since the work began.</summary>
    internal void ThrowIfStopped()
    {
        if (Stopped)
            throw new NodeUnavailableException(Name);
    }

    /// <summary>The key that it signs with in an epoch, or now.</summary>
    internal BlsSecretKey KeyIn(LedgerReplica replica, Epoch? epoch = null) => KeyIn(replica.Read(machine =>
        new[] { machine.PreviousCommittee, machine.NextCommittee }.FirstOrDefault(other => other?.Epoch == epoch)
        ?? machine.CurrentCommittee).Certifying);

    /// <summary>
    /// The newest of its keys that a committee knows; its newest if there is none. An older one may be there too: whoever stole it can
    /// register it for another member.
    /// </summary>
    internal BlsSecretKey KeyIn(CertifyingCommittee committee)
    {
        lock (_rotated)
        {
            ReadNewKeys();
            return _rotated.Prepend(ProtocolKey).LastOrDefault(IsKnown) ?? _rotated.LastOrDefault(ProtocolKey);
        }

        bool IsKnown(BlsSecretKey key) => committee.Members.Any(member => member.Key == key.PublicKey);
    }

    /// <summary>A key may be made while the node runs. If it cannot be read, the others still serve their epochs.</summary>
    private void ReadNewKeys()
    {
        try
        {
            while (FindRotatedKey(_rotated.Count + 2) is { } later)
                _rotated.Add(later);
            KeyFailure = null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            KeyFailure = failure.Message;
        }
    }
}

/// <summary>The storage nodes of this process.</summary>
public sealed class LocalNodes(IEnumerable<LocalNode> nodes)
{
    private readonly Dictionary<string, LocalNode> _byName = nodes.ToDictionary(static node => node.Name, StringComparer.Ordinal);

    /// <summary>All of them, in order of their index.</summary>
    public IReadOnlyList<LocalNode> All => [.. _byName.Values.OrderBy(static node => node.Index)];

    /// <summary>The node of this name.</summary>
    /// <exception cref="Contracts.Nodes.NodeUnavailableException">This process does not host it.</exception>
    public LocalNode Get(string name) =>
        _byName.TryGetValue(name, out LocalNode? node) ? node : throw new Contracts.Nodes.NodeUnavailableException(name);
}

/// <summary>How a node behaves in storage challenges: honestly, unless a developer wants to see it caught.</summary>
public enum ChallengeConduct
{
    /// <summary>As the protocol wants it.</summary>
    Honest,

    /// <summary>It reveals no nonce and commits to nothing.</summary>
    StaysSilent,

    /// <summary>It commits to answers that it made up.</summary>
    AnswersWrongly,

    /// <summary>It disputes the answers of all other members.</summary>
    DisputesAll,
}
