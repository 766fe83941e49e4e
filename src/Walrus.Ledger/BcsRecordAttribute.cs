namespace Walrus.Ledger;

/// <summary>
/// Generates a record's BCS format from its constructor. The fields are serialized in order, so the order must never change.
/// </summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct, Inherited = false)]
internal sealed class BcsRecordAttribute : Attribute;
