namespace Walrus.Ledger.Commands;

/// <summary>
/// Marks a record as a command with the given BCS number. The record's constructor defines its format. Numbers follow the catalogue in
/// control plane 1.12, with gaps between groups, and never change. Unused numbers are reserved for the rest of the catalogue.
/// </summary>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
internal sealed class CommandAttribute(byte number) : Attribute
{
    /// <summary>The number that identifies the command in BCS.</summary>
    public byte Number => number;
}
