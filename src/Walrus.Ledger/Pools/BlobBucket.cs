using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Objects;

namespace Walrus.Ledger.Pools;

/// <summary>A shared storage pool. Any account may certify blobs in it, and all other operations require its capability.</summary>
/// <param name="Id">The object's id.</param>
/// <param name="Pool">The pool, which no longer has an owner.</param>
internal sealed record BlobBucket(ObjectId Id, ObjectId Pool) : LedgerObject(Id, null)
{
    internal override byte KindNumber => 5;

    private protected override void WriteFields(BcsWriter writer) => writer.Value(Pool);

    internal static BlobBucket ReadFields(ObjectId id, ref BcsReader reader) => new(id, ObjectId.Read(ref reader));
}

/// <summary>The capability that controls a bucket.</summary>
/// <param name="Id">The object's id.</param>
/// <param name="Owner">The owning account.</param>
/// <param name="Bucket">The bucket.</param>
internal sealed record BlobBucketCapability(ObjectId Id, Address? Owner, ObjectId Bucket) : LedgerObject(Id, Owner)
{
    internal override byte KindNumber => 6;

    private protected override void WriteFields(BcsWriter writer) => writer.Value(Bucket);

    internal static BlobBucketCapability ReadFields(ObjectId id, Address? owner, ref BcsReader reader) =>
        new(id, owner, ObjectId.Read(ref reader));
}
