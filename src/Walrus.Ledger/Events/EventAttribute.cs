namespace Walrus.Ledger.Events;

/// <summary>
/// Marks a record as an event with the given BCS number. The record's constructor defines its format. Numbers never change. Numbers below
/// 64 follow the table in control plane 1.9, with gaps for unimplemented kinds. The others are specific to this ledger.
/// </summary>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
internal sealed class EventAttribute(byte number) : Attribute
{
    /// <summary>The number that identifies the event in BCS.</summary>
    public byte Number => number;
}
