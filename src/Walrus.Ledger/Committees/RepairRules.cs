using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Execution;
using Walrus.Ledger.Networks;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Committees;

/// <summary>Lets a member keep its shards while it rebuilds their data (control plane 4.10).</summary>
internal static class RepairRules
{
    public static void Declare(TransactionContext context, DeclareRepair command)
    {
        LedgerState state = context.State;
        StorageNode node = state.Nodes.Find(command.Node) ?? throw new LedgerException(Reason.EObjectNotFound);
        LedgerException.Require(node.Account == context.Sender, Reason.ENotOwner);
        LedgerException.Require(command.Epoch == context.Now, Reason.EInvalidSyncEpoch);
        if (Refuse(state, node.Id) is { } reason)
            throw new LedgerException(reason);

        state.Nodes.Set(node.Id, node with { Repair = AfterDeclaration(state, node.Repair) });
        AbsenceRules.Return(state, node.Id);
    }

    /// <summary>Returns the reason why a node may not declare a repair now, or null if it may.</summary>
    public static string? Refuse(LedgerState state, ObjectId id)
    {
        Committee committee = state.Epochs.Value.Current;
        if (committee.Find(id) is not { } member)
            return Reason.ENotInCommittee;
        if (IsDeclared(state, id, state.Now))
            return Reason.ERepairDeclared;
        if (AfterDeclaration(state, state.Nodes.Find(id)!.Repair) is null)
            return Reason.ERepairTooSoon;

        // The limit on new repairs also counts last epoch's unfinished repairs, so that a node cannot displace them by declaring its repair
        // first.
        bool isNewcomer = !IsUnderWay(state, id);
        int taken = committee.Members
            .Where(other => IsDeclared(state, other.Node, state.Now) || (isNewcomer && IsUnderWay(state, other.Node)))
            .Sum(static other => other.Weight);
        return taken + member.Weight <= MaxShardsUnderRepair(state) ? null : Reason.ETooManyRepairs;
    }

    /// <summary>Whether a node's latest declaration is for this epoch.</summary>
    public static bool IsDeclared(LedgerState state, ObjectId node, Epoch epoch) => state.Nodes.Find(node)!.Repair?.Last == epoch;

    /// <summary>
    /// Returns how many shards may be excused at once. Normally, the others must be a quorum. With balanced blobs, an operator may replace
    /// half of the disks, so the others need only be enough for a read.
    /// </summary>
    private static int MaxShardsUnderRepair(LedgerState state) => state.IsActive(Feature.BalancedBlobs) && !state.OrdersByCommittee
        ? state.Rules.Shards - state.Rules.Encoding.ShardsToRead(EncodingType.Balanced)
        : state.Rules.Encoding.MaxFaulty;

    /// <summary>
    /// Whether a node declared a repair in the previous epoch, may still continue it, and has not attested in this epoch.
    /// </summary>
    private static bool IsUnderWay(LedgerState state, ObjectId id) =>
        state.Nodes.Find(id) is { Repair: { } repair } node
        && repair.Last.Plus(1) == state.Now
        && state.Now < repair.Until
        && node.LastSyncDone < state.Now;

    /// <summary>
    /// Returns the repair record that a declaration in this epoch would produce. Returns null if the last repair has reached its time limit
    /// and the waiting period for a new repair has not passed.
    /// </summary>
    private static DeclaredRepair? AfterDeclaration(LedgerState state, DeclaredRepair? last)
    {
        Epoch now = state.Now;
        if (last is null || now >= last.NextAllowed)
            return new DeclaredRepair(now, now, now.Plus((uint)state.Parameter(GovernedParameter.RepairEpochs)));
        return now < last.Until ? last with { Last = now } : null;
    }
}

/// <summary>A node's latest repair.</summary>
/// <param name="Since">The first epoch in which the repair was declared.</param>
/// <param name="Last">The latest epoch in which the repair was declared.</param>
/// <param name="Until">The first epoch in which the repair can no longer be continued.</param>
internal sealed record DeclaredRepair(Epoch Since, Epoch Last, Epoch Until)
{
    // The minimum wait between two repairs. A node without its data loses its shards within this many epochs.
    private const uint MinPauseEpochs = 3;

    /// <summary>The first epoch in which a new repair may begin. The waiting period is at least twice as long as this repair.</summary>
    public Epoch NextAllowed => Last.Plus(1 + Math.Max(MinPauseEpochs, 2 * Epochs));

    private uint Epochs => Last.Value - Since.Value + 1;

    public static DeclaredRepair Read(ref BcsReader reader) =>
        new(new Epoch(reader.U32()), new Epoch(reader.U32()), new Epoch(reader.U32()));

    public void Write(BcsWriter writer)
    {
        writer.U32(Since.Value);
        writer.U32(Last.Value);
        writer.U32(Until.Value);
    }
}
