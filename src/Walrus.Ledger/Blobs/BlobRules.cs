using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Ledger.Accounting;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Events;
using Walrus.Ledger.Execution;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Renewing;

namespace Walrus.Ledger.Blobs;

/// <summary>The rules for the lifecycle of a blob object (control plane 1.4) and for invalid blob ids (6.3).</summary>
internal static class BlobRules
{
    public static void Register(TransactionContext context, RegisterBlob command)
    {
        StorageReservation storage = context.Owned<StorageReservation>(command.Reservation);
        LedgerException.Require(storage.Covers(context.Now), Reason.EResourceBounds);
        EncodingType type = (EncodingType)command.EncodingType;
        LedgerException.Require(IsSupported(context, type), Reason.EInvalidEncodingType);
        ulong encodedSize = EncodedSize(context, type, command.Size);
        LedgerException.Require(encodedSize <= storage.Size, Reason.EResourceSize);
        BlobId derived = BlobIdDerivation.Derive(type, command.Size, command.RootHash);
        LedgerException.Require(derived == command.BlobId, Reason.EInvalidBlobId);
        BlobInfo info = BlobRegistry.GetAllowed(context.State, command.BlobId) with { EncodingType = type };
        LiveSpace.Admit(context.State, storage.End, encodedSize);
        context.Pay(SpaceMarket.TakeWriteFee(context.State, encodedSize), CostKind.Write);

        BlobObject blob = new(
            context.NewObjectId(), context.Sender, context.Now, command.BlobId, command.Size, type,
            CertifiedEpoch: null, storage, command.Deletable, Attributes: null);
        context.Remove(storage.Id);
        context.Put(blob);
        EventPlace place = context.Emit(new BlobRegistered(
            context.Now, blob.BlobId, blob.Size, command.EncodingType, blob.End, blob.Deletable, blob.Id));
        BlobRegistry.Put(context.State, info.Registered(blob.Id, context.Now, blob.End, blob.Deletable, place));
    }

    public static void Certify(TransactionContext context, CertifyBlob command)
    {
        BlobObject blob = context.Owned<BlobObject>(command.Blob);
        CertifiedMessage certified = context.Verify(command.Certificate, IntentType.StorageConfirmation);
        StorageConfirmation message = (StorageConfirmation)certified.Message.Body;
        LedgerException.Require(message.BlobId == blob.BlobId, Reason.EInvalidBlobId);
        LedgerException.Require(blob.CertifiedEpoch is null, Reason.EAlreadyCertified);
        LedgerException.Require(context.Now < blob.End, Reason.EResourceBounds);
        LedgerException.Require(message.Persistence.IsDeletable == blob.Deletable, Reason.EInvalidBlobPersistenceType);
        ObjectId? named = message.Persistence.DeletableObject;
        LedgerException.Require(!blob.Deletable || IsMeantFor(context, blob, named), Reason.EInvalidBlobObject);

        // For a full blob, this is the quorum that every certificate needs. A column blob needs more.
        LedgerException.Require(certified.Weight >= context.Rules.Encoding.ShardsToCertify(blob.EncodingType), Reason.ENotEnoughStake);

        context.Put(blob with { CertifiedEpoch = context.Now });
        EventPlace place = context.Emit(new BlobCertified(
            context.Now, blob.BlobId, blob.End, blob.Deletable, blob.Id, IsExtension: false));
        BlobInfo info = BlobRegistry.Get(context.State, blob.BlobId);
        BlobRegistry.Put(context.State, info.Certified(blob.Id, context.Now, place));
    }

    public static void Extend(TransactionContext context, ExtendBlob command)
    {
        BlobObject blob = context.Owned<BlobObject>(command.Blob);
        RequireExtensible(context, blob);
        ulong cost = SpaceMarket.SellExtension(context.State, Occupancy.OfCertified(context.State, blob), command.Epochs);
        context.Pay(cost, CostKind.Storage);
        context.Put(ExtendBought(context, blob, command.Epochs, cost));
    }

    public static void ExtendWithReservation(TransactionContext context, ExtendBlobWithReservation command)
    {
        BlobObject blob = context.Owned<BlobObject>(command.Blob);
        StorageReservation extra = context.Owned<StorageReservation>(command.Reservation);
        RequireExtensible(context, blob);
        LedgerException.Require(extra.End > blob.End, Reason.EResourceBounds);
        StorageReservation storage = ReservationShapes.FusePeriods(blob.Storage, extra);
        context.Remove(extra.Id);
        context.Put(ExtendInto(context, blob, storage));
    }

    public static void Delete(TransactionContext context, DeleteBlob command)
    {
        BlobObject blob = context.Owned<BlobObject>(command.Blob);
        LedgerException.Require(blob.Deletable, Reason.EBlobNotDeletable);
        LedgerException.Require(context.Now < blob.End, Reason.EResourceBounds);
        context.Remove(blob.Id);
        context.Put(blob.Storage);
        LiveSpace.Remove(context.State, blob.End, EncodedSize(context, blob.EncodingType, blob.Size));
        context.Emit(new BlobDeleted(context.Now, blob.BlobId, blob.End, blob.Id, blob.CertifiedEpoch is not null));
        BlobRegistry.Put(context.State, BlobRegistry.Get(context.State, blob.BlobId).Deleted(blob.Id));
    }

    public static void Burn(TransactionContext context, BurnBlob command)
    {
        BlobObject blob = context.Owned<BlobObject>(command.Blob);
        context.Remove(blob.Id);
        context.Emit(new BlobBurned(context.Now, blob.BlobId, blob.Id));
        bool recordsSize = blob.EncodingType.HasColumns() || context.State.IsActive(Feature.SizedChallenges);
        if (recordsSize && BlobRegistry.Find(context.State, blob.BlobId) is { BurnedSize: null } info)
            BlobRegistry.Put(context.State, info with { BurnedSize = blob.Size });
    }

    public static void Invalidate(TransactionContext context, InvalidateBlobId command)
    {
        BlobId blob = context.Certified<InvalidBlobIdMessage>(command.Certificate, IntentType.InvalidBlobId).BlobId;
        EventPlace place = context.Emit(new InvalidBlobID(context.Now, blob));
        BlobRegistry.Put(context.State, BlobRegistry.Get(context.State, blob).Invalidated(context.Now, place));
    }

    public static void RequireExtensible(TransactionContext context, BlobObject blob)
    {
        LedgerException.Require(blob.CertifiedEpoch is not null, Reason.ENotCertified);
        LedgerException.Require(context.Now < blob.End, Reason.EResourceBounds);
    }

    /// <summary>Extends a blob by epochs that have already been paid for, and returns the updated object.</summary>
    public static BlobObject ExtendBought(TransactionContext context, BlobObject blob, uint epochs, ulong cost)
    {
        BlobObject extended = ExtendInto(context, blob, blob.Storage with { End = blob.End.Plus(epochs) });
        context.Emit(new StorageExtended(context.Now, blob.Id, blob.End, extended.End, blob.Storage.Size, cost));
        return extended;
    }

    /// <summary>Emits the extension event, updates the blob's entry, and returns the object with the longer reservation.</summary>
    private static BlobObject ExtendInto(TransactionContext context, BlobObject blob, StorageReservation storage)
    {
        EventPlace place = context.Emit(new BlobCertified(
            blob.CertifiedEpoch!.Value, blob.BlobId, storage.End, blob.Deletable, blob.Id, IsExtension: true));
        BlobInfo info = BlobRegistry.Get(context.State, blob.BlobId);
        BlobRegistry.Put(context.State, info.Extended(blob.Id, storage.End, place));
        LiveSpace.Extend(context.State, Occupancy.Of(context.State, blob), storage.End);
        return blob with { Storage = storage };
    }

    /// <summary>Checks the id of a pooled blob or event blob, which must use RS2, and returns its encoded size.</summary>
    public static ulong RequireEncodable(TransactionContext context, BlobId blob, Bytes32 rootHash, ulong size, byte encodingType)
    {
        LedgerException.Require(encodingType == (byte)EncodingType.RS2, Reason.EInvalidEncodingType);
        ulong encodedSize = EncodedSize(context, EncodingType.RS2, size);
        LedgerException.Require(BlobIdDerivation.Derive(EncodingType.RS2, size, rootHash) == blob, Reason.EInvalidBlobId);
        return encodedSize;
    }

    /// <summary>
    /// Whether a certificate that names this id may certify the object. Either id makes it good for one use, so that nobody can certify a
    /// blob again after the nodes have deleted it.
    /// </summary>
    private static bool IsMeantFor(TransactionContext context, BlobObject blob, ObjectId? named) =>
        named == blob.Id || (named is { } ticket && context.State.IsActive(Feature.OneBlockStores) && context.TryUseTicket(ticket));

    private static bool IsSupported(TransactionContext context, EncodingType type) =>
        type == EncodingType.RS2 || (type.HasColumns() && context.State.IsActive(Features.Allowing(type)));

    private static ulong EncodedSize(TransactionContext context, EncodingType type, ulong size)
    {
        // A blob that is too large for this network's shard count cannot fit in any reservation.
        LedgerException.Require(size <= (ulong)context.Rules.Encoding.MaxBlobSize, Reason.EResourceSize);
        return context.Rules.EncodedSize(type, size);
    }
}
