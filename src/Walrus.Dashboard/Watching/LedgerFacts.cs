using System.Collections.Immutable;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Accounting;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Challenges;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Epochs;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Fees;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Queries;
using Walrus.Runtime.Operations.Health;

namespace Walrus.Dashboard.Watching;

/// <summary>
/// The ledger data that the dashboard shows, as of one block. It shares the ledger's immutable records, so it is cheap to create.
/// </summary>
public sealed record LedgerFacts
{
    /// <summary>The network's genesis.</summary>
    public required Genesis Genesis { get; init; }

    /// <summary>The last block.</summary>
    public required LedgerHead Head { get; init; }

    /// <summary>The epoch's status.</summary>
    public required EpochStatus Status { get; init; }

    /// <summary>
    /// The time in milliseconds after which an overdue shard transfer may be forced to end, or null unless shards are moving.
    /// </summary>
    public ulong? SyncTimeoutMs { get; init; }

    /// <summary>The committee of this epoch.</summary>
    public required Committee Current { get; init; }

    /// <summary>The committee of the previous epoch, or null in the first epoch.</summary>
    public Committee? Previous { get; init; }

    /// <summary>The committee of the next epoch, either as chosen or as it would be chosen now. Null if none could be chosen.</summary>
    public Committee? Next { get; init; }

    /// <summary>Whether <see cref="Next"/> is final.</summary>
    public bool IsNextChosen { get; init; }

    /// <summary>All registered nodes, by id.</summary>
    public required ImmutableSortedDictionary<ObjectId, NodeFacts> Nodes { get; init; }

    /// <summary>The schedule of the storage challenge's rounds, or null if none are scheduled.</summary>
    public ChallengeSchedule? Schedule { get; init; }

    /// <summary>The reason why the network holds no storage challenges, or null if it holds them.</summary>
    public string? NoChallenges { get; init; }

    /// <summary>The state of this epoch's challenge.</summary>
    public required EpochChallenge Challenge { get; init; }

    /// <summary>The current round, or null between rounds.</summary>
    public ChallengeRound? Round { get; init; }

    /// <summary>The number of blobs that are eligible for the next round.</summary>
    public ulong Eligible { get; init; }

    /// <summary>The number of certified blobs.</summary>
    public long Blobs { get; init; }

    /// <summary>The encoding in use that needs the most shards for a read.</summary>
    internal EncodingType Weakest { get; init; } = EncodingType.RS2;

    internal bool HasBalancedBlobs { get; init; }

    /// <summary>Whether this network lets a failing node keep its shards until other nodes can safely take them over.</summary>
    internal bool KeepsShards { get; init; }

    /// <summary>For each registered node, whether it keeps its shards, is about to lose them, or has none.</summary>
    internal IReadOnlyDictionary<ObjectId, CommitteeStanding> Standings { get; init; } =
        ImmutableDictionary<ObjectId, CommitteeStanding>.Empty;

    /// <summary>The number of encoded bytes that may be sold for each epoch.</summary>
    public ulong Capacity { get; init; }

    /// <summary>The storage sales of the current and future epochs.</summary>
    public required IReadOnlyList<RingEntry> Buckets { get; init; }

    /// <summary>The total supply in FROST.</summary>
    public ulong Supply { get; init; }

    /// <summary>The FROST that has been burned since the genesis.</summary>
    public ulong Burned { get; init; }

    /// <summary>The current epoch's prices.</summary>
    public required LedgerPrices Prices { get; init; }

    /// <summary>The current transaction fees and block utilization.</summary>
    internal FeeStatus Fees { get; init; } = FeeStatus.Free;

    /// <summary>The governed parameters and their values.</summary>
    public required ImmutableArray<(GovernedParameterBounds Bounds, ulong Value)> Parameters { get; init; }

    /// <summary>The open proposals of this epoch, with their tallies.</summary>
    public required ImmutableArray<(Proposal Proposal, ProposalTally Tally)> Proposals { get; init; }

    /// <summary>The adopted changes that have not taken effect yet.</summary>
    public ImmutableArray<ScheduledChange> Scheduled { get; init; } = [];

    /// <summary>Maps each account to the node that it operates, or to the first one if there are several.</summary>
    public required IReadOnlyDictionary<Address, ObjectId> NodeAccounts { get; init; }

    /// <summary>Returns a node's name, or its id if it has no name.</summary>
    public string NameOf(ObjectId node) => Nodes.GetValueOrDefault(node)?.Name ?? node.ToString();

    /// <summary>Captures the data. Call this under the replica's lock.</summary>
    internal static LedgerFacts Of(LedgerMachine machine)
    {
        ArgumentNullException.ThrowIfNull(machine);
        Epoch horizon = ActiveSetRules.Horizon(machine.State);
        return new LedgerFacts
        {
            Genesis = machine.Genesis,
            Head = machine.Head,
            Status = machine.EpochStatus,
            SyncTimeoutMs = machine.SyncTimeoutMs,
            Current = machine.CurrentCommittee,
            Previous = machine.PreviousCommittee,
            Next = FindNext(machine),
            IsNextChosen = machine.NextCommittee is not null,
            Nodes = machine.Nodes().ToImmutableSortedDictionary(
                static node => node.Id, node => new NodeFacts(node, machine.ExpectedBalance(node.Id, horizon), machine.FindPool(node.Id)!)),
            NodeAccounts =
                machine.Nodes().DistinctBy(static node => node.Account).ToDictionary(static node => node.Account, static node => node.Id),
            Schedule = machine.ChallengeSchedule,
            NoChallenges = machine.ExplainNoChallenges(),
            Challenge = machine.Challenge,
            Round = machine.RunningRound,
            // Until the next committee is chosen, every certified blob will be eligible.
            Eligible = machine.Challenge.SelectionPosition is null ? (ulong)machine.CertifiedCount : machine.EligibleBlobs,
            Blobs = machine.CertifiedCount,
            Weakest = machine.WeakestEncoding(),
            HasBalancedBlobs = machine.CertifiedTotals(EncodingType.Balanced).Blobs > 0,
            KeepsShards = KeepingRules.Apply(machine.State),
            Standings = FindStandings(machine),
            Capacity = machine.TotalCapacity,
            Buckets = machine.FutureAccounting.Entries,
            Supply = machine.Supply,
            Burned = machine.Burned,
            Prices = machine.Prices,
            Fees = machine.Fees,
            Parameters =
            [
                .. from bounds in GovernedParameters.All
                   where GovernedParameters.RequiredFeature(bounds.Parameter) is not { } feature || machine.IsActive(feature)
                   select (bounds, machine.Parameter(bounds.Parameter)),
            ],
            Proposals = [.. machine.Proposals().Select(proposal => (proposal, machine.Tally(proposal.Id)!))],
            Scheduled = machine.ScheduledChanges,
        };
    }

    private static Dictionary<ObjectId, CommitteeStanding> FindStandings(LedgerMachine machine)
    {
        Committee planned = machine.ForecastCommittee();
        HashSet<ObjectId> kept = [.. machine.KeptNodes().Select(static member => member.Node)];
        return machine.Nodes()
            .ToDictionary(static node => node.Id, node => CommitteeStanding.Of(machine, node, planned, kept.Contains(node.Id)));
    }

    private static Committee? FindNext(LedgerMachine machine)
    {
        try
        {
            return machine.NextCommitteeNow();
        }
        catch (LedgerException)
        {
            // No node has eligible stake.
            return null;
        }
    }
}

/// <summary>The ledger's record of a storage node.</summary>
/// <param name="Node">The node.</param>
/// <param name="Stake">
/// The node's expected stake, in FROST, when the next committee is chosen. It is set even if the node is barred from that committee.
/// </param>
/// <param name="Pool">The node's staking pool, with its stake and rewards.</param>
public sealed record NodeFacts(StorageNode Node, ulong Stake, PoolView Pool)
{
    /// <summary>The name that the operator gave the node, or its id if there is none.</summary>
    public string Name => string.IsNullOrWhiteSpace(Node.Name) ? Node.Id.ToString() : Node.Name.Visible();
}
