using Walrus.Core.Bcs;
using Walrus.Core.Messages;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Execution;
using Walrus.Ledger.Networks;

namespace Walrus.Ledger.Commands;

/// <summary>One step of a transaction. The hierarchy is closed, and each kind of command has a fixed number and layout.</summary>
public abstract partial record Command : IBcs<Command>
{
    private protected Command() { }

    /// <summary>The number that identifies the kind of command in BCS.</summary>
    public abstract CommandKind Kind { get; }

    /// <summary>The number of objects that the command creates when it succeeds.</summary>
    internal virtual ushort CreatedObjects => 0;

    /// <summary>The feature that the command requires. While the feature is inactive, the ledger treats the command as unknown.</summary>
    internal virtual Feature? RequiredFeature => null;

    /// <summary>
    /// The command's certificate and the type of message that it must certify, or null if the command has no certificate.
    /// </summary>
    internal virtual (Certificate Certificate, IntentType Type)? Evidence => null;

    /// <inheritdoc/>
    public void Write(BcsWriter writer)
    {
        writer.Uleb((uint)Kind);
        WriteFields(writer);
    }

    /// <inheritdoc/>
    /// <exception cref="LedgerException">The command number is unknown.</exception>
    public static Command Read(ref BcsReader reader)
    {
        int number = reader.Uleb();
        return ReadFields(number, ref reader) ?? throw new LedgerException(Reason.EUnknownCommand, $"command {number}");
    }

    private protected abstract void WriteFields(BcsWriter writer);

    /// <summary>Executes the command. If it throws, the caller discards any changes that it has made.</summary>
    internal abstract void Execute(TransactionContext context);
}
