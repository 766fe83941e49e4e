using Walrus.Client.Text;

namespace Walrus.S3.Content.Room;

/// <summary>The space that a write needs. <c>Bytes</c> is the encoded size, which the ledger charges for.</summary>
internal sealed record Demand(long Bytes, long DiskBytes, StorePlan Plan)
{
    public Demand Plus(Demand other) => new(Bytes + other.Bytes, DiskBytes + other.DiskBytes, Plan);
}

/// <summary>
/// The additional space that a write needs, in encoded bytes. <c>IsOnDisks</c> is true if physical disk space is short, and false if the
/// ledger has too little storage left to sell.
/// </summary>
internal sealed record Shortage(long Bytes, bool IsOnDisks)
{
    public override string ToString() => $"{HumanText.Size(Bytes)} more {(IsOnDisks ? "disk space" : "capacity")}";
}
