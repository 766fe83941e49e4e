using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Transactions;

namespace Walrus.Testing;

/// <summary>An account with WAL. Each call waits for its transaction, and throws if the ledger refuses it.</summary>
public sealed class WalrusTestHolder
{
    private readonly WalrusNetwork _network;
    private readonly Ed25519Account _account;

    internal WalrusTestHolder(WalrusNetwork network, Ed25519Account account) => (_network, _account) = (network, account);

    /// <summary>The account.</summary>
    public Address Address => _account.Address;

    /// <summary>The balance in FROST; a billion FROST are one WAL.</summary>
    public ulong Balance => _network.Ledger.Read(machine => machine.FindAccount(Address)?.Balance ?? 0);

    /// <summary>Runs the commands in one transaction.</summary>
    internal Task<TransactionEffects> SubmitAsync(params IEnumerable<Command> commands)
    {
        TransactionBuilder builder = new();
        foreach (Command command in commands)
            builder.Add(command);
        return _network.SubmitterOf(_account).SubmitAsync(builder);
    }

    /// <summary>Sends FROST to another account.</summary>
    public Task PayAsync(Address recipient, ulong amount) => SubmitAsync(new TransferWal(recipient, amount));

    /// <summary>Stakes FROST with a node, and returns the id of the stake.</summary>
    public async Task<ObjectId> StakeAsync(WalrusTestNode node, ulong amount)
    {
        ArgumentNullException.ThrowIfNull(node);
        TransactionEffects effects = await SubmitAsync(new StakeWal(node.Id, amount));
        return effects.Created.Single();
    }

    /// <summary>Requests the withdrawal of a stake.</summary>
    public Task RequestWithdrawalAsync(ObjectId stake) => SubmitAsync(new RequestWithdrawal(stake));

    /// <summary>Withdraws a stake that has been released, with its rewards.</summary>
    public Task WithdrawAsync(ObjectId stake) => SubmitAsync(new WithdrawStake(stake));
}
