using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Execution;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Commands;

/// <summary>Registers a blob in a reservation, which the new blob object consumes whole.</summary>
/// <param name="Reservation">Space for the encoded blob, usable now.</param>
/// <param name="BlobId">Id of the blob.</param>
/// <param name="RootHash">Root of the Merkle tree over the sliver pairs.</param>
/// <param name="Size">Unencoded bytes.</param>
/// <param name="EncodingType">How it is encoded: 1.</param>
/// <param name="Deletable">Whether the owner may delete it before it ends.</param>
[Command(20)]
public sealed partial record RegisterBlob(
    ObjectArgument Reservation, BlobId BlobId, Bytes32 RootHash, ulong Size, byte EncodingType, bool Deletable) : Command
{
    internal override ushort CreatedObjects => 1;

    internal override void Execute(TransactionContext context) => BlobRules.Register(context, this);
}

/// <summary>Certifies a blob of the sender: the point of availability.</summary>
/// <param name="Blob">The blob object.</param>
/// <param name="Certificate">Signed by the committee of the current epoch.</param>
[Command(21)]
public sealed partial record CertifyBlob(ObjectArgument Blob, Certificate Certificate) : Command
{
    internal override (Certificate Certificate, IntentType Type)? Evidence => (Certificate, IntentType.StorageConfirmation);

    internal override void Execute(TransactionContext context) => BlobRules.Certify(context, this);
}

/// <summary>Extends a certified blob by paying.</summary>
/// <param name="Blob">The blob object.</param>
/// <param name="Epochs">Epochs to add.</param>
[Command(22)]
public sealed partial record ExtendBlob(ObjectArgument Blob, uint Epochs) : Command
{
    internal override void Execute(TransactionContext context) => BlobRules.Extend(context, this);
}

/// <summary>Extends a certified blob with a reservation of the same size that touches its own.</summary>
/// <param name="Blob">The blob object.</param>
/// <param name="Reservation">Consumed.</param>
[Command(23)]
public sealed partial record ExtendBlobWithReservation(ObjectArgument Blob, ObjectArgument Reservation) : Command
{
    internal override void Execute(TransactionContext context) => BlobRules.ExtendWithReservation(context, this);
}

/// <summary>Deletes a deletable blob and returns its reservation to the owner.</summary>
/// <param name="Blob">The blob object.</param>
[Command(24)]
public sealed partial record DeleteBlob(ObjectArgument Blob) : Command
{
    internal override void Execute(TransactionContext context) => BlobRules.Delete(context, this);
}

/// <summary>Destroys a blob object with attributes and reservation; nodes keep the data until its end.</summary>
/// <param name="Blob">The blob object.</param>
[Command(25)]
public sealed partial record BurnBlob(ObjectArgument Blob) : Command
{
    internal override void Execute(TransactionContext context) => BlobRules.Burn(context, this);
}

/// <summary>Records forever that a blob id commits to slivers that are no codeword.</summary>
/// <param name="Certificate">With the weight of one correct node at least.</param>
[Command(60)]
public sealed partial record InvalidateBlobId(Certificate Certificate) : Command
{
    internal override (Certificate Certificate, IntentType Type)? Evidence => (Certificate, IntentType.InvalidBlobId);

    internal override void Execute(TransactionContext context) => BlobRules.Invalidate(context, this);
}
