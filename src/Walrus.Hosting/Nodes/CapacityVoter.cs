using Walrus.Client.Text;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Hosting.Disks;
using Walrus.Hosting.Hardware;
using Walrus.Hosting.Options;
using Walrus.Hosting.Parts;
using Walrus.Ledger;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Replication.Ordering;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Hosting.Nodes;

/// <summary>
/// Keeps each node's capacity vote in line with its disks, or with <c>--capacity</c>. A vote that is neither the node's initial vote nor
/// one cast by this job was set by the operator, and stays until <c>--capacity</c> changes.
/// </summary>
internal sealed class CapacityVoter(
    ServerOptions options, ProcessParts parts, LocalNodes nodes, LedgerReplica replica, ILedgerOrderer orderer) : IJob
{
    private const double Tolerance = 0.02;
    private const double LargeRise = 1.1;

    private readonly ProcessDisks? _disks = parts.Disks;
    private readonly CapacityOptionFile _lastOption = new(options.DataFolder);

    // A vote may cost a fee, so a node votes once in an epoch, unless its disks have grown considerably.
    private readonly Dictionary<string, (Epoch Epoch, ulong Bytes)> _lastVotes = [];

    public JobOptions Options { get; } = new("capacity_vote") { StartsAtOnce = true };

    public TimeSpan Period => TimeSpan.FromSeconds(5);

    public string? Progress { get; private set; }

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        await replica.WaitUntilCurrentAsync(cancellationToken);
        List<string> overruled = [];
        string? failure = null;
        foreach ((LocalNode local, ulong wanted) in ListVoters())
        {
            if (replica.Read(machine => Draft(machine, local, wanted)) is not { } ballot)
                continue;
            bool isClose = Math.Abs((double)ballot.Current - wanted) <= wanted * Tolerance;
            if (IsNewOption(local.Name, ballot.Current) || (!isClose && IsAutomatic(local.Name, ballot.Current)))
            {
                failure = await VoteAsync(local, ballot, cancellationToken) ?? failure;
                continue;
            }

            RecordOption(local.Name);
            if (isClose)
                _disks?.SaveAutomaticVotes(local.Name, ballot.Current);
            else
                overruled.Add($"{local.Name} keeps its operator's vote instead of {wanted} bytes ({HumanText.Size(wanted)})");
        }

        Progress = overruled is [] ? null : string.Join("; ", overruled);
        return StepResult.FailedIf(failure);
    }

    /// <summary>Lists the nodes that can vote, and the capacity that each wants to offer.</summary>
    private (LocalNode Node, ulong Wanted)[] ListVoters()
    {
        (LocalNode Node, ulong Wanted)[] voters =
        [
            .. from local in nodes.All
               where local is { Stopped: false, HasForeignSlivers: false }
               select (local, (ulong)(options.Capacity ?? MeasureCapacity(local.Name))),
        ];
        return replica.Read<(LocalNode, ulong)[]>(machine =>
        [
            .. from voter in voters
               where voter.Wanted > 0
               let ballot = Draft(machine, voter.Node, voter.Wanted)
               where ballot is not null
               // Send decreases before increases. Otherwise the network's capacity could briefly be too high. The ledger would then keep
               // that capacity until the next committee, and sell space that does not exist.
               orderby ballot.Wanted > ballot.Current
               select voter,
        ]);
    }

    /// <summary>Returns 90% of the space that slivers use or could use. Nodes that share a file system get equal parts of it.</summary>
    private long MeasureCapacity(string node)
    {
        long capacity = 0;
        IEnumerable<IGrouping<string, (DiskSpace Space, DiskTenant Tenant)>> fileSystems =
            from disk in _disks!.All
            let space = disk.Space
            from tenant in disk.Tenants
            where tenant.IsInService
            group (space, tenant) by disk.Mount!.FileSystem;
        foreach (IEnumerable<(DiskSpace Space, DiskTenant Tenant)> stores in fileSystems)
        {
            HashSet<string> users = [.. from store in stores where !store.Tenant.Part.IsLeaving select store.Tenant.Node];
            if (!users.Contains(node))
                continue;

            // Folders on one file system are measured at different times, so use the lowest free space. Skip another node's folder if it
            // reports a different total size, because it may have its own quota.
            long[] ownSizes = [.. from store in stores where store.Tenant.Node == node select store.Space.Total];
            long free = stores.Where(store => ownSizes.Contains(store.Space.Total)).Min(static store => store.Space.Free);
            long used = stores.Sum(static store => store.Space.Slivers.GetValueOrDefault(store.Tenant.Node));
            capacity += Math.Min(ownSizes.Sum(), (free + used) / users.Count);
        }

        return capacity / 10 * 9;
    }

    /// <summary>Whether <c>--capacity</c> has changed. If its former value is unknown, it never lowers an operator's vote.</summary>
    private bool IsNewOption(string node, ulong vote)
    {
        if ((ulong?)options.Capacity is not { } option || option == vote)
            return false;
        if (_lastOption.Find(node) is { } former)
            return option != former;
        ulong? initial = FindInitialVote(node);
        return option != initial && (vote == initial || option > vote);
    }

    private void RecordOption(string node)
    {
        if (options.Capacity is { } option)
            _lastOption.Save(node, (ulong)option);
    }

    private bool IsAutomatic(string node, ulong vote)
    {
        if (_disks is null)
            return false;
        if (_disks.FindAutomaticVotes(node) is { } automatic)
            return automatic.Contains(vote);
        return vote == (FindInitialVote(node) ?? vote);
    }

    private ulong? FindInitialVote(string node)
    {
        ulong? founded = replica.Read(machine => machine.Genesis.Nodes.FirstOrDefault(founder => founder.Name == node)?.Votes.NodeCapacity);
        ulong? registered = OperatorNote.Find(options.KeysFolder) is { } note && note.Name == node ? note.Capacity : null;
        return founded ?? registered;
    }

    /// <summary>
    /// Reads the nonce and the prices from the same state, so that the ledger rejects the vote if the operator votes meanwhile.
    /// </summary>
    private static Ballot? Draft(LedgerMachine machine, LocalNode local, ulong wanted)
    {
        Address sender = local.Account.Address;
        StorageNode? node = machine.Nodes().FirstOrDefault(known => known.Name == local.Name && known.Account == sender);

        // Do not vote before the epoch has started, because the node's attestation needs the same nonce.
        if (node is not { IsRetired: false } || machine.EpochStatus.StartMs is null || machine.FindAccount(sender) is not { } account)
            return null;
        SetNodeVotes vote = new(node.Id, node.Votes with { NodeCapacity = wanted });
        Transaction transaction = new(machine.Network, sender, account.Nonce, machine.Epoch.Plus(1), [vote]);
        return new Ballot(machine.Epoch, node.Votes.NodeCapacity, wanted, transaction);
    }

    /// <summary>Submits the vote. Returns the reason if it fails, or null otherwise.</summary>
    private async Task<string?> VoteAsync(LocalNode local, Ballot ballot, CancellationToken cancellationToken)
    {
        (Epoch lastEpoch, ulong lastBytes) = _lastVotes.GetValueOrDefault(local.Name);
        if (lastEpoch == ballot.Epoch && ballot.Wanted < lastBytes * LargeRise)
            return null;

        // Save the vote first, because the ledger may apply it even if the response is lost.
        ulong[] earlier = _disks?.FindAutomaticVotes(local.Name) ?? [];
        _disks?.SaveAutomaticVotes(local.Name, [ballot.Current, .. earlier.TakeLast(8), ballot.Wanted]);
        LedgerSubmission submission = new(local.Account.Sign(ballot.Transaction).ToBytes());
        SubmissionReply reply = await orderer.SubmitAsync(submission).WaitAsync(cancellationToken);
        if (reply.Refusal is null)
            _lastVotes[local.Name] = (ballot.Epoch, ballot.Wanted);
        string? reason = reply.Refusal ?? BcsFormat.FromBytes<TransactionEffects>(reply.Effects).Status.AbortReason;
        if (reason is not null)
            return $"The ledger refused the capacity vote of {local.Name}: {reason}.";
        RecordOption(local.Name);
        return null;
    }

    private sealed record Ballot(Epoch Epoch, ulong Current, ulong Wanted, Transaction Transaction);
}
