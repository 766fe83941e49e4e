namespace Walrus.Ledger.Generators;

/// <summary>Describes a closed hierarchy of records, such as commands or events. In BCS, a number identifies each record type.</summary>
/// <param name="Name">The name of a member of the family, as used in diagnostics.</param>
/// <param name="Folder">The last segment of the records' namespace.</param>
/// <param name="Base">The name of the base record.</param>
/// <param name="Kind">The name of the enum that lists the records' numbers.</param>
internal sealed record RecordFamily(string Name, string Folder, string Base, string Kind)
{
    public static readonly RecordFamily Commands = new("Command", "Commands", "Command", "CommandKind");
    public static readonly RecordFamily Events = new("Event", "Events", "EventBody", "EventKind");

    public string Namespace => $"Walrus.Ledger.{Folder}";

    /// <summary>The full name of the attribute that assigns a record its number.</summary>
    public string Attribute => $"{Namespace}.{Name}Attribute";
}
