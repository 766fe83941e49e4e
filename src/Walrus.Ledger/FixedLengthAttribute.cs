namespace Walrus.Ledger;

/// <summary>Marks a byte field of a record as having a fixed length, so that no length prefix is written.</summary>
[AttributeUsage(AttributeTargets.Parameter)]
internal sealed class FixedLengthAttribute(int bytes) : Attribute
{
    /// <summary>The length in bytes.</summary>
    public int Bytes => bytes;
}
