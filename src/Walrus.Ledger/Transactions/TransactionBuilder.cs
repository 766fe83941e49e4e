using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Networks;

namespace Walrus.Ledger.Transactions;

/// <summary>Collects the commands of one transaction and counts the objects they create.</summary>
internal sealed class TransactionBuilder
{
    private readonly List<Command> _commands = [];
    private ushort _created;

    /// <inheritdoc cref="Transaction.MaxFee"/>
    public ulong? MaxFee { get; set; }

    /// <summary>Creates the last command from the transaction's <see cref="ObjectIds.Ticket"/>, which depends on the nonce.</summary>
    public Func<ObjectId, Command>? Last { get; set; }

    /// <summary>Adds a command whose created objects, if any, are not used by later commands.</summary>
    public TransactionBuilder Add(Command command)
    {
        ArgumentNullException.ThrowIfNull(command);
        _commands.Add(command);
        _created += command.CreatedObjects;
        return this;
    }

    /// <summary>Adds a command, and returns an argument with which later commands can refer to the object that it creates.</summary>
    /// <exception cref="ArgumentException">The command creates no object.</exception>
    public TransactionBuilder Add(Command command, out ObjectArgument created)
    {
        ArgumentNullException.ThrowIfNull(command);
        if (command.CreatedObjects == 0)
            throw new ArgumentException($"{command.Kind} creates no object.", nameof(command));
        created = ObjectArgument.Created(_created);
        return Add(command);
    }

    /// <summary>Builds the unsigned transaction.</summary>
    public Transaction Build(NetworkId network, Address sender, ulong nonce, Epoch expiry)
    {
        IEnumerable<Command> commands = Last is null ? _commands : _commands.Append(Last(ObjectIds.Ticket(network, sender, nonce)));
        return new Transaction(network, sender, nonce, expiry, commands, MaxFee);
    }

    /// <summary>Builds and signs the transaction.</summary>
    public SignedTransaction Sign(NetworkId network, Ed25519Account account, ulong nonce, Epoch expiry)
    {
        ArgumentNullException.ThrowIfNull(account);
        return account.Sign(Build(network, account.Address, nonce, expiry));
    }
}
