using System.Collections.Concurrent;
using Walrus.Client.Json;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Signatures;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Blocks;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Bookmarks;
using Walrus.Storage.Disks;
using Walrus.Storage.Slivers;

namespace Walrus.Runtime.Nodes;

/// <summary>
/// The identity and disk of a storage node that this process hosts. All other information about the node is on the ledger.
/// </summary>
internal sealed class LocalNode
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

    /// <summary>The name that the operator gave the node. It is the key of the node's grains.</summary>
    public required string Name { get; init; }

    /// <summary>The node's position in the genesis.</summary>
    public required int Index { get; init; }

    /// <summary>The node's base URL.</summary>
    public required Uri Url { get; init; }

    /// <summary>The key that signs confirmations and other protocol messages, until a committee lists a newer key for this node.</summary>
    public required BlsSecretKey ProtocolKey { get; init; }

    /// <summary>The account that signs and pays for the node's transactions.</summary>
    public required Ed25519Account Account { get; init; }

    /// <summary>The store for the node's slivers.</summary>
    public required ISliverStore Store { get; init; }

    /// <summary>Records which ledger the node's slivers belong to.</summary>
    public ILedgerBookmark Bookmark { get; init; } = new MemoryLedgerBookmark();

    /// <summary>Whether this process was started with a restored ledger, which lacks blocks that the node had already processed.</summary>
    public bool LedgerWasRestored { get; init; }

    /// <summary>The shards that are being transferred to the node.</summary>
    public IncomingShards Incoming { get; }

    /// <summary>Reads one of the node's rotated protocol keys. Returns null if that key has not been created.</summary>
    internal Func<int, BlsSecretKey?> FindRotatedKey { get; init; } = static _ => null;

    /// <summary>Called after each save of the node's state, which includes the grace period of a restore.</summary>
    internal Action? OnStateSaved { get; set; }

    /// <summary>Maps a saved bookmark to the correct block if a ledger restore could not rewind the bookmark on disk.</summary>
    internal Func<BlockHeader, BlockHeader> CorrectBookmark { get; set; } = static block => block;

    /// <summary>The state of the node's shards, as written by their grains.</summary>
    internal ShardTable Shards { get; }

    /// <summary>
    /// The expired or deleted blobs whose data must not be removed yet, with the block and epoch in which the node saw each one end.
    /// </summary>
    internal ConcurrentDictionary<BlobId, (ulong Height, Epoch Epoch)> Ended { get; } = new();

    internal RunningDeletions Deletions { get; } = new();

    /// <summary>
    /// Delays erasing slivers until their deletion has been saved in the ledger's recovery copies. Null if the process keeps no recovery
    /// copies.
    /// </summary>
    internal IErasureGate? ErasureGate { get; set; }

    /// <summary>The reason why the node is not following the ledger, or null if it is.</summary>
    internal string? FollowingFailure { get; set; }

    /// <summary>The reason why a rotated key cannot be read, or null if all keys are readable.</summary>
    internal string? KeyFailure { get; private set; }

    /// <summary>The disk that holds the node's slivers, or null if they are stored elsewhere.</summary>
    internal DriveInfo? Disk { get; init; }

    /// <summary>The reason why the node cannot store slivers, or null. A full disk is reported even before a write fails.</summary>
    internal string? DiskFailure => Store.GetStatistics().Unwritable
        ?? (Disk is { IsReady: true, AvailableFreeSpace: < LeastFreeBytes } ? "its disk is full" : null);

    /// <summary>Whether one of the node's disks is unresponsive. This is detected only in a process with <c>--disks</c>.</summary>
    internal bool IsDiskHung => Store is MultiDiskStore spread && spread.Disks.InService.Any(static disk => disk.Monitor.IsHung);

    /// <summary>Whether the node's slivers belong to another ledger.</summary>
    internal bool HasForeignSlivers { get; set; }

    /// <summary>The node's behavior in storage challenges. This is a development control.</summary>
    public ChallengeConduct Conduct { get; set; }

    /// <summary>The fault that a development control keeps active in the node, or null.</summary>
    internal NodeFaultBody? Fault { get; set; }

    /// <summary>The error added to the node's clock in storage challenges. This is a development control.</summary>
    public TimeSpan ClockError { get; set; }

    /// <summary>Whether the node is drained or was stopped by a development control. A stopped node does not respond or sign.</summary>
    public bool Stopped
    {
        get => _stopped;
        set => _stopped = value;
    }

    /// <summary>
    /// Throws if the node is stopped. Call this right before signing, because the node may have been stopped in the meantime.
    /// </summary>
    internal void ThrowIfStopped()
    {
        if (Stopped)
            throw new NodeUnavailableException(Name);
    }

    /// <summary>Returns the node's signing key for the given epoch, or for the current epoch by default.</summary>
    internal BlsSecretKey KeyIn(LedgerReplica replica, Epoch? epoch = null) => KeyIn(replica.Read(machine =>
        new[] { machine.PreviousCommittee, machine.NextCommittee }.FirstOrDefault(other => other?.Epoch == epoch)
        ?? machine.CurrentCommittee).Certifying);

    /// <summary>
    /// Returns the node's newest key that the committee lists, or its newest key if none is listed. The committee may also list an older
    /// key, because an attacker who stole that key can register it for another member.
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

    /// <summary>
    /// Reads keys that were created while the node was running. If one cannot be read, the others remain usable in their epochs.
    /// </summary>
    private void ReadNewKeys()
    {
        try
        {
            while (FindRotatedKey(_rotated.Count + 2) is { } later)
                _rotated.Add(later);
            KeyFailure = null;
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            KeyFailure = ex.Message;
        }
    }
}

/// <summary>The storage nodes of this process.</summary>
internal sealed class LocalNodes(IEnumerable<LocalNode> nodes)
{
    private readonly Dictionary<string, LocalNode> _byName = nodes.ToDictionary(static node => node.Name, StringComparer.Ordinal);

    /// <summary>All nodes, ordered by index.</summary>
    public IReadOnlyList<LocalNode> All => [.. _byName.Values.OrderBy(static node => node.Index)];

    /// <summary>Returns the node with the given name.</summary>
    /// <exception cref="Walrus.Runtime.Contracts.NodeUnavailableException">This process does not host it.</exception>
    public LocalNode Get(string name) =>
        _byName.TryGetValue(name, out LocalNode? node) ? node : throw new Walrus.Runtime.Contracts.NodeUnavailableException(name);
}

/// <summary>How a node behaves in storage challenges. Developers can make a node misbehave to see how that is detected.</summary>
internal enum ChallengeConduct
{
    /// <summary>The node follows the protocol.</summary>
    Honest,

    /// <summary>The node does not reveal its nonce or commit to any answers.</summary>
    StaysSilent,

    /// <summary>The node commits to fabricated answers.</summary>
    AnswersWrongly,

    /// <summary>The node disputes the answers of all other members.</summary>
    DisputesAll,
}
