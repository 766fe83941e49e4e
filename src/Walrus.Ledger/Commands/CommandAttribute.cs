namespace Walrus.Ledger.Commands;

/// <summary>
/// Marks a record as a command with the given BCS number. The record's constructor defines its format. The numbers follow the list in
/// control plane 1.12 and never change. Gaps are reserved for the other commands in that list.
/// </summary>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
internal sealed class CommandAttribute(byte number) : Attribute
{
    /// <summary>The number that identifies the command in BCS.</summary>
    public byte Number => number;
}
