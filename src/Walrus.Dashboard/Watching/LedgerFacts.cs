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

namespace Walrus.Dashboard.Watching;

/// <summary>
/// The ledger data that the dashboard shows, as of one block. It shares the ledger's immutable records, so it is cheap to take.
/// </summary>
public sealed record LedgerFacts
{
    /// <summary>The network's genesis.</summary>
    public required Genesis Genesis { get; init; }

    /// <summary>The last block.</summary>
    public required LedgerHead Head { get; init; }

    /// <summary>The epoch's status.</summary>
    public required EpochStatus Status { get; init; }

    /// <summary>When a sync that takes too long may be forced, in milliseconds; null unless shards are being moved.</summary>
    public ulong? SyncTimeoutMs { get; init; }

    /// <summary>The committee of this epoch.</summary>
    public required Committee Current { get; init; }

    /// <summary>That of the epoch before; null in the first.</summary>
    public Committee? Previous { get; init; }

    /// <summary>That of the coming epoch: the chosen one, or the one that would be chosen now; null if none could be.</summary>
    public Committee? Next { get; init; }

    /// <summary>Whether <see cref="Next"/> is chosen for good.</summary>
    public bool IsNextChosen { get; init; }

    /// <summary>Every node that is registered, by id.</summary>
    public required ImmutableSortedDictionary<ObjectId, NodeFacts> Nodes { get; init; }

    /// <summary>When the rounds of the storage challenge are; null while there are none.</summary>
    public ChallengeSchedule? Schedule { get; init; }

    /// <summary>Why the network holds no storage challenges; null if it does.</summary>
    public string? NoChallenges { get; init; }

    /// <summary>The state of this epoch's challenge.</summary>
    public required EpochChallenge Challenge { get; init; }

    /// <summary>The round that runs; null between them.</summary>
    public ChallengeRound? Round { get; init; }

    /// <summary>How many blobs the next round may ask for.</summary>
    public ulong Eligible { get; init; }

    /// <summary>How many blobs are certified.</summary>
    public long Blobs { get; init; }

    /// <summary>Encoded bytes that may be sold for each epoch.</summary>
    public ulong Capacity { get; init; }

    /// <summary>The sales of this epoch and those ahead.</summary>
    public required IReadOnlyList<RingEntry> Buckets { get; init; }

    /// <summary>FROST that exists.</summary>
    public ulong Supply { get; init; }

    /// <summary>FROST destroyed since the genesis.</summary>
    public ulong Burned { get; init; }

    /// <summary>Prices of the epoch.</summary>
    public required LedgerPrices Prices { get; init; }

    /// <summary>What transactions pay, and how full blocks are.</summary>
    internal FeeStatus Fees { get; init; } = FeeStatus.Free;

    /// <summary>Governed parameters with their values.</summary>
    public required ImmutableArray<(GovernedParameterBounds Bounds, ulong Value)> Parameters { get; init; }

    /// <summary>The open votes of this epoch.</summary>
    public required ImmutableArray<(Proposal Proposal, ProposalTally Tally)> Proposals { get; init; }

    /// <summary>Adopted changes that wait for their epoch.</summary>
    public ImmutableArray<ScheduledChange> Scheduled { get; init; } = [];

    /// <summary>The node that an account acts for; the first if there are more.</summary>
    public required IReadOnlyDictionary<Address, ObjectId> NodeAccounts { get; init; }

    /// <summary>The node's name, or its id where it gave none.</summary>
    public string NameOf(ObjectId node) => Nodes.GetValueOrDefault(node)?.Name ?? node.ToString();

    /// <summary>Takes the facts; called under the replica's lock.</summary>
    public static LedgerFacts Of(LedgerMachine machine)
    {
        ArgumentNullException.ThrowIfNull(machine);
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
                static node => node.Id, node => new NodeFacts(node, machine.StakeOf(node.Id), machine.FindPool(node.Id)!)),
            NodeAccounts =
                machine.Nodes().DistinctBy(static node => node.Account).ToDictionary(static node => node.Account, static node => node.Id),
            Schedule = machine.ChallengeSchedule,
            NoChallenges = machine.ExplainNoChallenges(),
            Challenge = machine.Challenge,
            Round = machine.RunningRound,
            // Until the next committee is chosen, every blob that is stored will count.
            Eligible = machine.Challenge.SelectionPosition is null ? (ulong)machine.CertifiedCount : machine.EligibleBlobs,
            Blobs = machine.CertifiedCount,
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

    private static Committee? FindNext(LedgerMachine machine)
    {
        try
        {
            return machine.NextCommitteeNow();
        }
        catch (LedgerException)
        {
            // No node has stake that counts.
            return null;
        }
    }
}

/// <summary>The ledger's record of a storage node.</summary>
/// <param name="Node">The node.</param>
/// <param name="Stake">FROST that counts for it in the next selection.</param>
/// <param name="Pool">The stake behind it, and what it earned.</param>
public sealed record NodeFacts(StorageNode Node, ulong Stake, PoolView Pool)
{
    /// <summary>Its operator's name for it, or its id.</summary>
    public string Name => string.IsNullOrWhiteSpace(Node.Name) ? Node.Id.ToString() : Node.Name.Visible();
}
