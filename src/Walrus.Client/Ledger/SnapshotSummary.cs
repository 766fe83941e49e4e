using Walrus.Core.Hashing;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;

namespace Walrus.Client.Ledger;

/// <summary>The statement that a committee signs to certify the snapshot taken at the start of its epoch.</summary>
/// <param name="Height">The block that changed the epoch.</param>
/// <param name="Hash">The hash of the snapshot's bytes, as they are served.</param>
/// <param name="Length">The size of the snapshot in bytes.</param>
internal sealed record SnapshotSummary(Epoch Epoch, ulong Height, Bytes32 Hash, ulong Length)
{
    public ProtocolMessage Message => new(Epoch, new SnapshotMessage(Height, Hash, Length));

    /// <summary>Reads a certificate's message, without verifying it.</summary>
    public static SnapshotSummary Of(Certificate certificate)
    {
        (Epoch epoch, SnapshotMessage body) = ProtocolMessage.Parse<SnapshotMessage>(certificate.Message.Span);
        return new(epoch, body.Height, body.Hash, body.Length);
    }

    /// <summary>A hasher for a snapshot's bytes.</summary>
    public static Blake2b256Hasher BeginHash()
    {
        Blake2b256Hasher hasher = new();
        hasher.Update("walrus-cloud/snapshot/1"u8);
        return hasher;
    }
}
