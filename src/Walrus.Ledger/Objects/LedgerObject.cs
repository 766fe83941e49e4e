using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Pools;

namespace Walrus.Ledger.Objects;

/// <summary>
/// An object on the ledger. An owned object can be used only by its owner, and a shared object can be used by any account.
/// </summary>
/// <param name="Id">The object's id.</param>
/// <param name="Owner">The owning account, or null if the object is shared.</param>
internal abstract record LedgerObject(ObjectId Id, Address? Owner)
{
    /// <summary>The number that identifies the kind of object in the serialized state.</summary>
    internal abstract byte KindNumber { get; }

    internal void Write(BcsWriter writer)
    {
        writer.U8(KindNumber);
        writer.Value(Id);
        writer.Option(Owner, static (w, owner) => w.Value(owner));
        WriteFields(writer);
    }

    internal static LedgerObject Read(ref BcsReader reader)
    {
        byte kind = reader.U8();
        ObjectId id = ObjectId.Read(ref reader);
        Address? owner = reader.Option(static (ref BcsReader r) => Address.Read(ref r));
        return kind switch
        {
            0 => StorageReservation.ReadFields(id, owner, ref reader),
            1 => BlobObject.ReadFields(id, owner, ref reader),
            2 => SharedBlob.ReadFields(id, ref reader),
            3 => StakedWal.ReadFields(id, owner, ref reader),
            4 => StoragePool.ReadFields(id, owner, ref reader),
            5 => BlobBucket.ReadFields(id, ref reader),
            6 => BlobBucketCapability.ReadFields(id, owner, ref reader),
            7 => Capability.ReadFields(id, owner, ref reader),
            _ => throw new BcsException($"{kind} is not a kind of object."),
        };
    }

    /// <summary>Reads an object, which must have the given type.</summary>
    private protected static T ReadAs<T>(ref BcsReader reader) where T : LedgerObject =>
        Read(ref reader) as T ?? throw new BcsException($"An object is not a {typeof(T).Name}.");

    private protected abstract void WriteFields(BcsWriter writer);
}
