using System.Text.Json;
using Walrus.Cli.Network;
using Walrus.Cli.Staking;
using Walrus.Client.Json;
using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Events;
using Walrus.Ledger.Transactions;

namespace Walrus.Cli.Nodes;

/// <summary>Tracks the stakes that an operator's accounts hold, and withdraws them to the treasury.</summary>
internal sealed class StakeMoves
{
    private readonly AccountSession? _treasury;
    private readonly List<Position> _positions = [];

    private StakeMoves(AccountSession? treasury) => _treasury = treasury;

    /// <summary>Reads the stakes of the treasury, and of each given node whose keys the operator has.</summary>
    public static async Task<StakeMoves> ReadAsync(
        NodeOperator owner, IEnumerable<RegisteredNodeBody> nodes, CancellationToken cancellationToken)
    {
        StakeMoves moves = new(owner.Find(NodeOperator.Treasury));
        foreach (AccountSession account in nodes.Select(owner.Find).Prepend(moves._treasury).OfType<AccountSession>())
        {
            await foreach (LedgerObjectAnswer stake in account.Owned.GetAsync(StakeSelection.StakeType, cancellationToken))
            {
                bool isLeaving = stake.Fields.TryGetProperty("withdrawEpoch", out JsonElement leaves)
                    && leaves.ValueKind == JsonValueKind.Number;
                moves._positions.Add(new Position(
                    account, stake.Id, ObjectId.Parse(stake.Fields.GetProperty("node").GetString()!),
                    Amount.Parse(stake.Fields.GetProperty("principal").GetString()!), isLeaving ? leaves.GetUInt32() : null));
            }
        }

        return moves;
    }

    /// <summary>Returns the FROST that the operator can withdraw from a node, excluding rewards.</summary>
    public ulong HeldWith(ObjectId node) => Staying(node).Aggregate(0UL, static (sum, position) => sum + position.Principal);

    /// <summary>Moves the stakes whose withdrawal is due into the treasury.</summary>
    public async Task CollectAsync(uint epoch, CancellationToken cancellationToken)
    {
        foreach (Position position in _positions.Where(position => position.LeavesAt <= epoch))
            await WithdrawAsync(position.Owner, position.Id, cancellationToken);
    }

    /// <summary>
    /// Reduces the stake with a node by the given amount, or by all of the operator's stake if that is less, starting with the next
    /// selection.
    /// </summary>
    public async Task ReduceAsync(ObjectId node, ulong amount, CancellationToken cancellationToken)
    {
        foreach (Position position in Staying(node))
        {
            if (amount < ShardMarket.OneWal)
                return;
            bool isWhole = position.Principal - ShardMarket.OneWal < amount;
            ObjectId leaving = isWhole
                ? position.Id
                : (await position.Owner.SubmitAsync([new SplitStake(position.Id, amount)], cancellationToken)).Created.Single();
            await LeaveAsync(position.Owner, leaving, cancellationToken);
            amount -= Math.Min(amount, position.Principal);
        }
    }

    private IEnumerable<Position> Staying(ObjectId node) =>
        _positions.Where(position => position.Node == node && position.LeavesAt is null);

    private async Task LeaveAsync(AccountSession owner, ObjectId stake, CancellationToken cancellationToken)
    {
        try
        {
            await owner.SubmitAsync([new RequestWithdrawal(stake)], cancellationToken);
        }
        catch (TransactionAbortedException ex) when (ex.Reason == Reason.EWithdrawDirectly)
        {
            // No committee depends on this stake, so it can be withdrawn immediately.
            await WithdrawAsync(owner, stake, cancellationToken);
        }
    }

    private async Task WithdrawAsync(AccountSession owner, ObjectId stake, CancellationToken cancellationToken)
    {
        TransactionEffects effects = await owner.SubmitAsync([new WithdrawStake(stake)], cancellationToken);
        ulong payout = effects.Event<StakeWithdrawn>().Payout;
        if (_treasury is not null && owner != _treasury)
            await owner.SubmitAsync([new TransferWal(_treasury.Account.Address, payout)], cancellationToken);
    }

    private sealed record Position(AccountSession Owner, ObjectId Id, ObjectId Node, ulong Principal, uint? LeavesAt);
}
