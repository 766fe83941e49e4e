using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Ledger.DenyLists;
using Walrus.Ledger.EventBlobs;
using Walrus.Ledger.Execution;

namespace Walrus.Ledger.Commands;

/// <summary>Announces a node's new deny list, so that other nodes can measure its size.</summary>
/// <param name="Node">The node. The sender must be its account.</param>
/// <param name="Root">The root hash of the list.</param>
/// <param name="Sequence">The list's sequence number, which must be greater than that of the last certified list.</param>
[Command(61)]
internal sealed partial record AnnounceDenyList(ObjectId Node, Bytes32 Root, ulong Sequence) : Command
{
    internal override void Execute(TransactionContext context) => DenyListRules.Announce(context, this);
}

/// <summary>Certifies a node's deny list, which puts it into effect.</summary>
/// <param name="Node">The node. The sender must be its account.</param>
/// <param name="Certificate">A certificate signed by a quorum.</param>
[Command(62)]
internal sealed partial record CertifyDenyList(ObjectId Node, Certificate Certificate) : Command
{
    internal override (Certificate Certificate, IntentType Type)? Evidence => (Certificate, IntentType.DenyListUpdate);

    internal override void Execute(TransactionContext context) => DenyListRules.Certify(context, this);
}

/// <summary>Records that a denied blob is deleted network-wide.</summary>
/// <param name="Certificate">A certificate with enough weight to include at least one correct node.</param>
[Command(63)]
internal sealed partial record DeleteDeniedBlob(Certificate Certificate) : Command
{
    internal override (Certificate Certificate, IntentType Type)? Evidence => (Certificate, IntentType.DenyListedBlobDeleted);

    internal override void Execute(TransactionContext context) => DenyListRules.DeleteBlob(context, this);
}

/// <summary>Announces a protocol version that a quorum has signed.</summary>
/// <param name="Node">The node. The sender must be its account.</param>
/// <param name="Certificate">A certificate signed by a quorum.</param>
[Command(64)]
internal sealed partial record UpdateProtocolVersion(ObjectId Node, Certificate Certificate) : Command
{
    internal override (Certificate Certificate, IntentType Type)? Evidence => (Certificate, IntentType.ProtocolVersion);

    internal override void Execute(TransactionContext context) => DenyListRules.UpdateProtocolVersion(context, this);
}

/// <summary>Attests an event blob. The attestation that completes a quorum certifies the blob.</summary>
/// <param name="Node">The node. The sender must be its account.</param>
/// <param name="BlobId">The id of the blob.</param>
/// <param name="RootHash">The root of the Merkle tree over the sliver pairs.</param>
/// <param name="Size">The unencoded size in bytes.</param>
/// <param name="EncodingType">The encoding type, which must be 1.</param>
/// <param name="EndingCheckpoint">The checkpoint of the event stream at which the blob ends.</param>
/// <param name="Epoch">The current epoch.</param>
[Command(66)]
internal sealed partial record AttestEventBlob(
    ObjectId Node, BlobId BlobId, Bytes32 RootHash, ulong Size, byte EncodingType, ulong EndingCheckpoint, Epoch Epoch) : Command
{
    internal override ushort CreatedObjects => 1;

    internal override void Execute(TransactionContext context) => EventBlobRules.Attest(context, this);
}
