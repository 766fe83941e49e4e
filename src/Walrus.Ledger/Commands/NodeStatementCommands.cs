using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Ledger.DenyLists;
using Walrus.Ledger.EventBlobs;
using Walrus.Ledger.Execution;

namespace Walrus.Ledger.Commands;

/// <summary>Publishes a node's new deny list, for others to measure.</summary>
/// <param name="Node">The node; the sender acts for it.</param>
/// <param name="Root">Root of the list.</param>
/// <param name="Sequence">Number of the list, above that of the last certified one.</param>
[Command(61)]
public sealed partial record AnnounceDenyList(ObjectId Node, Bytes32 Root, ulong Sequence) : Command
{
    internal override void Execute(TransactionContext context) => DenyListRules.Announce(context, this);
}

/// <summary>Makes a node's deny list count.</summary>
/// <param name="Node">The node; the sender acts for it.</param>
/// <param name="Certificate">Signed by a quorum.</param>
[Command(62)]
public sealed partial record CertifyDenyList(ObjectId Node, Certificate Certificate) : Command
{
    internal override void Execute(TransactionContext context) => DenyListRules.Certify(context, this);
}

/// <summary>Records that a denied blob is deleted network-wide.</summary>
/// <param name="Certificate">With the weight of one correct node at least.</param>
[Command(63)]
public sealed partial record DeleteDeniedBlob(Certificate Certificate) : Command
{
    internal override void Execute(TransactionContext context) => DenyListRules.DeleteBlob(context, this);
}

/// <summary>Announces a protocol version that a quorum has signed.</summary>
/// <param name="Node">The node; the sender acts for it.</param>
/// <param name="Certificate">Signed by a quorum.</param>
[Command(64)]
public sealed partial record UpdateProtocolVersion(ObjectId Node, Certificate Certificate) : Command
{
    internal override void Execute(TransactionContext context) => DenyListRules.UpdateProtocolVersion(context, this);
}

/// <summary>Attests a blob of the event stream; the quorum's last attestation certifies it.</summary>
/// <param name="Node">The node; the sender acts for it.</param>
/// <param name="BlobId">Id of the blob.</param>
/// <param name="RootHash">Root of the Merkle tree over the sliver pairs.</param>
/// <param name="Size">Unencoded bytes.</param>
/// <param name="EncodingType">How it is encoded: 1.</param>
/// <param name="EndingCheckpoint">Where in the stream it ends.</param>
/// <param name="Epoch">The current epoch.</param>
[Command(66)]
public sealed partial record AttestEventBlob(
    ObjectId Node, BlobId BlobId, Bytes32 RootHash, ulong Size, byte EncodingType, ulong EndingCheckpoint, Epoch Epoch) : Command
{
    internal override ushort CreatedObjects => 1;

    internal override void Execute(TransactionContext context) => EventBlobRules.Attest(context, this);
}
