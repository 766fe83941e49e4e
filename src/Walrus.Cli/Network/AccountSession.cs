using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Events;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Transactions;

namespace Walrus.Cli.Network;

/// <summary>An account's connection to a gateway for the duration of one command.</summary>
internal sealed class AccountSession(Gateway gateway, Ed25519Account account, ulong? maxFee = null, bool keepsReserve = false)
{
    private readonly AccountClient _client = new(gateway.Ledger, account) { KeepsReserve = keepsReserve };

    public Gateway Gateway => gateway;

    public Ed25519Account Account => account;

    /// <summary>The objects that the account owns.</summary>
    public OwnedObjects Owned { get; } = new(gateway.Ledger, account.Address);

    /// <summary>Executes commands on the ledger in one atomic transaction.</summary>
    public Task<TransactionEffects> SubmitAsync(IEnumerable<Command> commands, CancellationToken cancellationToken) =>
        SubmitAsync(Combine(commands), cancellationToken);

    /// <inheritdoc cref="SubmitAsync(IEnumerable{Command}, CancellationToken)"/>
    public Task<TransactionEffects> SubmitAsync(TransactionBuilder transaction, CancellationToken cancellationToken)
    {
        transaction.MaxFee = maxFee;
        return _client.SubmitAsync(transaction, cancellationToken);
    }

    /// <summary>Returns the effects that the commands would have, or throws the error that they would cause.</summary>
    public async Task<TransactionEffects> SimulateAsync(IEnumerable<Command> commands, CancellationToken cancellationToken)
    {
        LedgerInfo info = await gateway.Ledger.GetInfoAsync(cancellationToken);
        ulong nonce = (await gateway.Ledger.GetAccountAsync(account.Address, limit: 1, cancellation: cancellationToken)).Nonce;
        Transaction unsigned = Combine(commands).Build(new NetworkId(info.NetworkId), account.Address, nonce, info.Epoch.Plus(1));
        TransactionEffects effects = await gateway.Ledger.SimulateAsync(unsigned, cancellationToken);
        return effects.Status.AbortReason is { } abort ? throw new TransactionAbortedException(abort) : effects;
    }

    /// <summary>Parses an address that is to receive something. Nobody has the key of an id, although it looks like an address.</summary>
    /// <exception cref="CommandFailedException">The address is the id of an object or a storage node.</exception>
    public async Task<Address> RequireRecipientAsync(string text, CancellationToken cancellationToken)
    {
        Address recipient = Address.Parse(text);
        try
        {
            await gateway.Ledger.GetObjectAsync(new ObjectId(recipient.Bytes), cancellationToken);
        }
        catch (LedgerApiException ex) when (ex.Reason == "OBJECT_NOT_FOUND")
        {
            return recipient;
        }

        throw new CommandFailedException(
            $"{recipient} is the id of an object or a storage node, not the address of an account.",
            "Nothing was spent. Its holder finds an account's address with `walrus balance`.");
    }

    private TransactionBuilder Combine(IEnumerable<Command> commands)
    {
        TransactionBuilder transaction = new() { MaxFee = maxFee };
        foreach (Command command in commands)
            transaction.Add(command);
        return transaction;
    }
}

/// <summary>Helpers for inspecting a transaction's effects.</summary>
internal static class Effects
{
    /// <summary>Returns the transaction's only event of the given type.</summary>
    public static T Event<T>(this TransactionEffects effects) where T : EventBody =>
        effects.Events.Select(static item => item.Body).OfType<T>().Single();
}
