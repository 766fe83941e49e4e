using Walrus.Core.Bcs;
using Walrus.Core.Messages;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Execution;
using Walrus.Ledger.Networks;

namespace Walrus.Ledger.Commands;

/// <summary>One step of a transaction. The hierarchy is closed; each kind has one number and one layout.</summary>
public abstract partial record Command : IBcs<Command>
{
    private protected Command() { }

    /// <summary>The number in BCS.</summary>
    public abstract CommandKind Kind { get; }

    /// <summary>How many objects the command creates, when it succeeds.</summary>
    internal virtual ushort CreatedObjects => 0;

    /// <summary>The feature without which the ledger treats the command as unknown.</summary>
    internal virtual Feature? RequiredFeature => null;

    /// <summary>The certificate that the command rests on, and what it must certify; null when it rests on none.</summary>
    internal virtual (Certificate Certificate, IntentType Type)? Evidence => null;

    /// <inheritdoc/>
    public void Write(BcsWriter writer)
    {
        writer.Uleb((uint)Kind);
        WriteFields(writer);
    }

    /// <inheritdoc/>
    /// <exception cref="LedgerException">No command has the number.</exception>
    public static Command Read(ref BcsReader reader)
    {
        int number = reader.Uleb();
        return ReadFields(number, ref reader) ?? throw new LedgerException(Reason.EUnknownCommand, $"command {number}");
    }

    private protected abstract void WriteFields(BcsWriter writer);

    /// <summary>Does it, or throws the reason why not; the caller drops what was changed until then.</summary>
    internal abstract void Execute(TransactionContext context);
}
