using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Queries;
using Walrus.Ledger.Staking;
using Walrus.Ledger.Transactions;

namespace Walrus.Hosting.Growth;

/// <summary>One transaction, or the reason why none can help.</summary>
internal sealed record StakeStep(Address Sender, Command[] Commands)
{
    public string? Obstacle { get; init; }
}

/// <summary>
/// Finds the next transaction that gives a node its stake, or takes it away. Each is derived from the ledger alone, so the work resumes
/// after a crash. The ledger may select a committee between any two, so none changes the proportions of the other nodes.
/// </summary>
/// <param name="own">The accounts of this server's nodes.</param>
internal sealed class StakePlan(LedgerMachine machine, Address treasury, Address[] own)
{
    // With less, the rewards that a failed node misses would soon cost it shards.
    private const ulong MinStakeOfNode = 100_000 * StakingPool.MinStake;

    private readonly StakeView[] _positions =
        [.. own.Prepend(treasury).SelectMany(owner => machine.OwnedObjects(owner)).Select(machine.FindStake).OfType<StakeView>()];

    private ulong Balance => machine.FindAccount(treasury)?.Balance ?? 0;

    /// <summary>Returns a node's stake in the first epoch whose committee has not been selected.</summary>
    public static ulong StakeOf(LedgerMachine machine, StorageNode node) =>
        machine.ExpectedBalance(node.Id, machine.Epoch.Plus(machine.NextCommittee is null ? 1u : 2u));

    /// <summary>Rounding leaves a few FROST in a pool whose stakes have all been withdrawn.</summary>
    public static bool HasStake(LedgerMachine machine, StorageNode node) => StakeOf(machine, node) >= StakingPool.MinStake;

    /// <summary>Works towards giving each newcomer the average stake of this server's nodes.</summary>
    public StakeStep Admit(ObjectId[] newcomers)
    {
        StorageNode[] staked = [.. machine.Nodes().Where(node => HasStake(machine, node))];
        decimal each = staked.Where(node => own.Contains(node.Account)).Select(StakeOf).DefaultIfEmpty().Average();
        if (each == 0)
            return Refuse("No other node of this server has stake.");

        // The treasury keeps a tenth, because the operator also pays for S3 from it.
        if (each * newcomers.Length <= Balance * 0.9m)
            return OfTreasury(newcomers.Select(node => new StakeWal(node, (ulong)each)));

        StakeView[] due = Array.FindAll(_positions, static view => view is { Stake.WithdrawEpoch: not null, PayoutNow: not null });
        return due is [] ? Lower(staked, each, newcomers.Length) : Gather(due) ?? OfTreasury(due.Select(End));
    }

    /// <summary>Works towards withdrawing the server's stakes with these nodes. Returns null once that is done.</summary>
    public StakeStep? Withdraw(ObjectId[] nodes) => ListStaying(nodes) is [_, ..] positions
        ? Gather(positions) ?? OfTreasury(positions.Select(End))
        : null;

    /// <summary>
    /// Only the proportions of the stakes matter. So one transaction ends them all, and replaces them with smaller ones, of which the
    /// treasury can afford more. The old stakes return to it when it next runs short.
    /// </summary>
    private StakeStep Lower(StorageNode[] staked, decimal each, int newcomers)
    {
        StakeView[] positions = ListStaying([.. staked.Where(static node => !node.IsRetired).Select(static node => node.Id)]);
        decimal total = staked.Sum(StakeOf), factor = Balance / 2m / (total + each * newcomers);
        bool ownsAll = positions.Sum(static view => (decimal)view.Stake.Principal + view.Rewards) >= total * 0.99m;
        Command[] commands =
        [
            .. positions.Select(End),
            .. from node in staked
               let amount = (ulong)(StakeOf(node) * factor)
               where amount >= StakingPool.MinStake && !node.IsRetired
               select new StakeWal(node.Id, amount),
        ];
        if (ownsAll && each * factor >= MinStakeOfNode && commands.Length <= TransactionLimits.MaxCommands)
            return Gather(positions) ?? OfTreasury(commands);
        return Refuse(
            $"Each needs a stake of {HumanText.Wal((ulong)each)}, and the treasury has {HumanText.Wal(Balance)}. Fund it with "
            + $"`walrus send-wal --to {treasury} --amount WAL`, or lower the other stakes with `walrus node add URL --keys DIR`.");
    }

    /// <summary>Hands one account's positions to the treasury, which changes no stake. Returns null if it has them all.</summary>
    private StakeStep? Gather(StakeView[] positions) =>
        positions.GroupBy(static view => view.Stake.Owner!.Value).FirstOrDefault(held => held.Key != treasury) is { } foreign
            ? new(foreign.Key, [.. foreign.Take(TransactionLimits.MaxCommands).Select(view => new TransferObject(view.Stake.Id, treasury))])
            : null;

    private StakeView[] ListStaying(ObjectId[] nodes) =>
        Array.FindAll(_positions, view => view.Stake.WithdrawEpoch is null && nodes.Contains(view.Stake.Node));

    private static Command End(StakeView view) =>
        view.PayoutNow is null ? new RequestWithdrawal(view.Stake.Id) : new WithdrawStake(view.Stake.Id);

    private decimal StakeOf(StorageNode node) => StakeOf(machine, node);

    private StakeStep OfTreasury(IEnumerable<Command> commands) => new(treasury, [.. commands.Take(TransactionLimits.MaxCommands)]);

    private StakeStep Refuse(string reason) => new(treasury, []) { Obstacle = reason };
}
