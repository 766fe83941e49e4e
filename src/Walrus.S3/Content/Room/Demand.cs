using Walrus.Client.Text;

namespace Walrus.S3.Content.Room;

/// <summary>The room that a write needs. <c>Bytes</c> is the capacity that the ledger charges for it.</summary>
internal sealed record Demand(long Bytes, long DiskBytes, StorePlan Plan)
{
    public Demand Plus(Demand other) => new(Bytes + other.Bytes, DiskBytes + other.DiskBytes, Plan);
}

/// <summary>The number of encoded bytes that are missing for a write, either in the network's capacity or on the disks.</summary>
internal sealed record Shortage(long Bytes, bool IsOnDisks)
{
    public override string ToString() => $"{HumanText.Size(Bytes)} more {(IsOnDisks ? "disk space" : "capacity")}";
}
