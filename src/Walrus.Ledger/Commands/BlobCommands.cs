using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Execution;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Commands;

/// <summary>Registers a blob. The new blob object consumes the entire reservation.</summary>
/// <param name="Reservation">A reservation that covers the current epoch and is large enough for the encoded blob.</param>
/// <param name="BlobId">The id of the blob.</param>
/// <param name="RootHash">The root of the Merkle tree over the sliver pairs.</param>
/// <param name="Size">The unencoded size in bytes.</param>
/// <param name="EncodingType">The encoding type: 1 for RS2, and if the network allows them, 64 for compact or 65 for balanced.</param>
/// <param name="Deletable">Whether the owner may delete the blob before it expires.</param>
[Command(20)]
internal sealed partial record RegisterBlob(
    ObjectArgument Reservation, BlobId BlobId, Bytes32 RootHash, ulong Size, byte EncodingType, bool Deletable) : Command
{
    internal override ushort CreatedObjects => 1;

    internal override void Execute(TransactionContext context) => BlobRules.Register(context, this);
}

/// <summary>Certifies a blob that the sender owns. This is the blob's point of availability.</summary>
/// <param name="Blob">The blob object.</param>
/// <param name="Certificate">A certificate from the committee of the current epoch.</param>
[Command(21)]
internal sealed partial record CertifyBlob(ObjectArgument Blob, Certificate Certificate) : Command
{
    internal override (Certificate Certificate, IntentType Type)? Evidence => (Certificate, IntentType.StorageConfirmation);

    internal override void Execute(TransactionContext context) => BlobRules.Certify(context, this);
}

/// <summary>Extends a certified blob at the sender's expense.</summary>
/// <param name="Blob">The blob object.</param>
/// <param name="Epochs">The number of epochs to add.</param>
[Command(22)]
internal sealed partial record ExtendBlob(ObjectArgument Blob, uint Epochs) : Command
{
    internal override void Execute(TransactionContext context) => BlobRules.Extend(context, this);
}

/// <summary>Extends a certified blob with a reservation of the same size that starts when the blob's reservation ends.</summary>
/// <param name="Blob">The blob object.</param>
/// <param name="Reservation">The reservation, which is consumed.</param>
[Command(23)]
internal sealed partial record ExtendBlobWithReservation(ObjectArgument Blob, ObjectArgument Reservation) : Command
{
    internal override void Execute(TransactionContext context) => BlobRules.ExtendWithReservation(context, this);
}

/// <summary>Deletes a deletable blob and returns its reservation to the owner.</summary>
/// <param name="Blob">The blob object.</param>
[Command(24)]
internal sealed partial record DeleteBlob(ObjectArgument Blob) : Command
{
    internal override void Execute(TransactionContext context) => BlobRules.Delete(context, this);
}

/// <summary>Destroys a blob object with its attributes and reservation. Nodes keep the data until the object's end epoch.</summary>
/// <param name="Blob">The blob object.</param>
[Command(25)]
internal sealed partial record BurnBlob(ObjectArgument Blob) : Command
{
    internal override void Execute(TransactionContext context) => BlobRules.Burn(context, this);
}

/// <summary>Permanently records that a blob id commits to slivers that are not a valid encoding.</summary>
/// <param name="Certificate">A certificate with enough weight to include at least one correct node.</param>
[Command(60)]
internal sealed partial record InvalidateBlobId(Certificate Certificate) : Command
{
    internal override (Certificate Certificate, IntentType Type)? Evidence => (Certificate, IntentType.InvalidBlobId);

    internal override void Execute(TransactionContext context) => BlobRules.Invalidate(context, this);
}
