using Walrus.Core.Bcs;

namespace Walrus.Ledger.Events;

/// <summary>The body of an event. The hierarchy is closed, and each kind of event has a fixed number and layout.</summary>
public abstract partial record EventBody : IBcs<EventBody>
{
    private protected EventBody() { }

    /// <summary>The number that identifies the kind of event in BCS.</summary>
    public abstract EventKind Kind { get; }

    /// <inheritdoc/>
    public void Write(BcsWriter writer)
    {
        writer.Uleb((uint)Kind);
        WriteFields(writer);
    }

    /// <inheritdoc/>
    public static EventBody Read(ref BcsReader reader)
    {
        int number = reader.Uleb();
        return ReadFields(number, ref reader) ?? throw new BcsException($"{number} is not a kind of event.");
    }

    private protected abstract void WriteFields(BcsWriter writer);
}
