using Microsoft.Extensions.Logging;
using Walrus.Consensus.Committees;
using Walrus.Consensus.Messages;
using Walrus.Consensus.Seam;
using Walrus.Ledger;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Networks;
using Walrus.Runtime.Consensus.Wire;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Runtime.Consensus.Voters;

/// <summary>
/// Holds the voters of this process: one for each local node that is registered on the ledger, and an observer without a node. It also
/// decides which nodes get a new signing record.
/// </summary>
internal sealed partial class LocalVoters(
    ConsensusDependencies parts, LocalNodes nodes, LedgerFounding founding, LedgerReplica replica,
    NetworkClock clock, ILogger<LocalVoters> logger)
{
    private readonly long _startedAtMs = clock.WallMilliseconds;
    private readonly Digest _network = NetworkId.Of(founding.Genesis).Bytes.ToDigest();
    private readonly Dictionary<string, SigningRecordFile> _records = [];
    private readonly HashSet<string> _usedPermits = [];
    private readonly HashSet<Voter> _ranBefore = [];
    private readonly TaskCompletionSource _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile Voter[] _ofNodes = [];

    /// <summary>Completes when the records have been read and the voters created, shortly after the switch to consensus.</summary>
    public Task Ready => _ready.Task;

    public Voter Observer => field ??= NewVoter(default, node: null);

    public IReadOnlyList<Voter> OfNodes => _ofNodes;

    public IEnumerable<Voter> All => _ofNodes.Append(Observer);

    /// <summary>The running nodes that are in the committee.</summary>
    public IEnumerable<Voter> Members => _ofNodes.Where(static voter => voter is { IsRunning: true, IsMember: true });

    public Voter? Find(NodeId id) => Array.Find(_ofNodes, voter => voter.Id == id);

    /// <summary>
    /// Loads the signing records. A node gets a new record if the switch to consensus happened after this process started, because it
    /// cannot have voted yet.
    /// </summary>
    public async Task LoadAsync(bool isFirstHeight, CancellationToken cancellationToken)
    {
        bool isSwitchNew = isFirstHeight && replica.Read(IsHeadSinceStart);
        foreach (LocalNode node in nodes.All)
        {
            SigningRecordFile record = _records[node.Name] = new SigningRecordFile(parts.Device.Value, node.Name);
            await record.LoadAsync(cancellationToken);
            if (record.Synced is null && (parts.IsDevelopment || isSwitchNew))
                await record.SaveAsync(SigningRecord.New);
        }
    }

    /// <summary>Adds voters for newly registered nodes, and records which nodes had attested before this process started.</summary>
    public void Follow(LedgerMachine machine)
    {
        if (_ofNodes.Length < _records.Count)
            _ofNodes = [.. _ofNodes, .. FindRegistered(machine)];
        if (!IsHeadSinceStart(machine))
            _ranBefore.UnionWith(_ofNodes.Where(voter => machine.FindNode(voter.Id.ToObjectId())!.LastSyncDone.Value > 0));
        _ready.TrySetResult();
    }

    /// <summary>
    /// Lets nodes without a record vote if they have a permit, and consumes the permit once the node has a record on disk.
    /// </summary>
    public void ApplyPermits()
    {
        if (parts.KeysFolder is not { } keys)
            return;
        foreach (Voter voter in _ofNodes.Where(voter => !_usedPermits.Contains(voter.Node!.Name)))
        {
            string name = voter.Node!.Name, permit = VotingPermit.PathOf(keys, name);
            voter.AwaitsLedger = false;
            if (_records[name].Synced is not null)
                UseUp(name, permit);
            else if (File.Exists(permit) && Holds(permit, voter))
                voter.Handle(new Input.OverrideLostRecord(), clock.WallMilliseconds);
        }
    }

    /// <summary>
    /// Returns whether a permit is valid. A permit for a new key may come from a copied folder, so it is valid only once the complete
    /// ledger shows that the node has never run.
    /// </summary>
    private bool Holds(string permit, Voter voter)
    {
        try
        {
            if (!VotingPermit.IsForNewKey(permit))
                return true;
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            Log.PermitUnreadable(logger, permit, ex.Message);
            return false;
        }

        voter.AwaitsLedger = !_ranBefore.Contains(voter);
        return voter.AwaitsLedger && replica.Contact is { IsConfirmed: true } or { HasNoBlocks: true };
    }

    private bool IsHeadSinceStart(LedgerMachine machine) =>
        (long)machine.Head.Header.TimestampMs - (long)clock.Offset.TotalMilliseconds > _startedAtMs;

    private IEnumerable<Voter> FindRegistered(LedgerMachine machine) =>
        from node in nodes.All.Except(_ofNodes.Select(static voter => voter.Node!))
        let known = machine.Nodes().FirstOrDefault(other => other.Name == node.Name && other.Account == node.Account.Address)
        where known is not null
        select NewVoter(known.Id.ToNodeId(), node);

    private Voter NewVoter(NodeId id, LocalNode? node) =>
        new(id, node, node is null ? null : _records[node.Name], _network, parts.Signer, founding.Signatures, _startedAtMs);

    private void UseUp(string node, string permit)
    {
        _usedPermits.Add(node);
        try
        {
            if (File.Exists(permit))
                File.Delete(permit);
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            Log.PermitStays(logger, permit, node, ex.Message);
        }
    }

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Warning, "Delete {Permit}, or node {Node} may vote twice after it loses its data folder. {Reason}")]
        public static partial void PermitStays(ILogger logger, string permit, string node, string reason);

        [LoggerMessage(2, LogLevel.Warning, "The permit {Permit} cannot be read. {Reason}")]
        public static partial void PermitUnreadable(ILogger logger, string permit, string reason);
    }
}
