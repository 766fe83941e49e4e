using Walrus.Client.Json;
using Walrus.Client.Ledger;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Transactions;

namespace Walrus;

/// <content>Staking and voting.</content>
public sealed partial class WalrusAccountClient
{
    /// <summary>
    /// Stakes WAL with a storage node, and returns the stake's id. <see cref="WalrusClientOptions.OnWarning"/> first receives the node's
    /// warnings. An amount that would leave the account too little to withdraw is refused.
    /// </summary>
    /// <param name="node">The node's name or id. The gateway is trusted to look up a name.</param>
    /// <param name="amount">The amount in FROST, which must be at least one WAL.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task<ObjectId> StakeAsync(string node, ulong amount, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(node);
        ArgumentOutOfRangeException.ThrowIfLessThan(amount, HumanText.FrostPerWal);
        ObjectId id =
            await _gateway.RequestAsync(limit => _gateway.Ledger.FindNodeIdAsync(node, limit), cancellationToken).ConfigureAwait(false)
            ?? throw new WalrusException(WalrusError.NotFound, $"There is no storage node '{node}'.");
        await CheckStakeAsync(id, amount, cancellationToken).ConfigureAwait(false);
        TransactionBuilder commands = new TransactionBuilder().Add(new StakeWal(id, amount));
        return ObjectArgument.Created(0).Resolve(await SubmitAsync(commands, cancellationToken).ConfigureAwait(false));
    }

    /// <summary>Lists the account's stakes with their earnings.</summary>
    public async Task<IReadOnlyList<WalrusStake>> ListStakesAsync(CancellationToken cancellationToken = default) =>
        [.. (await ReadStakesAsync(cancellationToken).ConfigureAwait(false)).Select(static stake => new WalrusStake(stake))];

    /// <summary>Asks for an active stake back. It can be withdrawn one or two epochs later.</summary>
    public Task RequestWithdrawalAsync(ObjectId stake, CancellationToken cancellationToken = default) =>
        SubmitAsync(new TransactionBuilder().Add(new RequestWithdrawal(stake)), cancellationToken);

    /// <summary>Pays a stake and its rewards to the account, once <see cref="WalrusStake.CanWithdraw"/> is true.</summary>
    public Task WithdrawAsync(ObjectId stake, CancellationToken cancellationToken = default) =>
        SubmitAsync(new TransactionBuilder().Add(new WithdrawStake(stake)), cancellationToken);

    /// <summary>Lists the proposals on which the account can vote until the epoch ends.</summary>
    public async Task<IReadOnlyList<WalrusProposal>> ListProposalsAsync(CancellationToken cancellationToken = default)
    {
        ProposalsBody open = await _gateway.RequestAsync(_gateway.Ledger.GetProposalsAsync, cancellationToken).ConfigureAwait(false);
        return [.. open.Proposals.Select(static proposal => new WalrusProposal(proposal))];
    }

    /// <summary>Votes with every active stake that has not voted on a proposal, and returns their principal. Votes are final.</summary>
    /// <exception cref="WalrusException">The proposal is not open, or no stake can vote.</exception>
    public async Task<ulong> VoteAsync(ObjectId proposal, bool support, CancellationToken cancellationToken = default)
    {
        if ((await ListProposalsAsync(cancellationToken).ConfigureAwait(false)).All(open => open.Id != proposal))
            throw new WalrusException(WalrusError.NotFound, $"Proposal {proposal} is not open. Voting ends with the epoch of a proposal.");
        List<StakeBody> stakes = await ReadStakesAsync(cancellationToken).ConfigureAwait(false);
        return await VoteWithAsync(stakes, proposal, support, cancellationToken).ConfigureAwait(false) is [_, ..] voters
            ? voters.Aggregate(0UL, static (sum, stake) => sum + stake.Principal.Value)
            : throw new WalrusException(WalrusError.Refused, $"Account {Address} has no active stake that has not voted on this proposal.");
    }

    /// <summary>Votes with those of the stakes that may vote on a proposal, and returns them. Nothing is sent if there are none.</summary>
    internal async Task<StakeBody[]> VoteWithAsync(
        IEnumerable<StakeBody> stakes, ObjectId proposal, bool support, CancellationToken cancellationToken)
    {
        StakeBody[] voters = [.. stakes.Where(stake => stake.MayVoteOn(proposal))];
        await SubmitAllAsync(voters, AddVote, commandsPerItem: 1, cancellationToken).ConfigureAwait(false);
        return voters;

        void AddVote(TransactionBuilder commands, StakeBody stake) => commands.Add(new VoteWithStake(stake.Id, proposal, support));
    }

    internal Task<List<StakeBody>> ReadStakesAsync(CancellationToken cancellationToken) => _gateway.RequestAsync(
        limit => _gateway.Ledger.ListStakesAsync(Address, before: null, limit).ToListAsync(limit).AsTask(), cancellationToken);

    private async Task CheckStakeAsync(ObjectId node, ulong amount, CancellationToken cancellationToken)
    {
        LedgerClient ledger = _gateway.Ledger;
        await RequireBalanceAsync(amount, cancellationToken).ConfigureAwait(false);
        string[] warnings =
            await _gateway.RequestAsync(limit => ledger.GetWarningsAsync([node], limit), cancellationToken).ConfigureAwait(false);
        Array.ForEach(warnings, _gateway.Warn);
    }
}
