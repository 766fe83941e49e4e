using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Ledger.Execution;
using Walrus.Ledger.Pools;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Commands;

/// <summary>Registers a blob in a pool.</summary>
/// <param name="Pool">The pool, or the bucket with its capability.</param>
/// <param name="BlobId">The id of the blob.</param>
/// <param name="RootHash">The root of the Merkle tree over the sliver pairs.</param>
/// <param name="Size">The unencoded size in bytes.</param>
/// <param name="EncodingType">The encoding type, which must be 1.</param>
/// <param name="Deletable">Whether the blob may be deleted before the pool expires.</param>
[Command(42)]
internal sealed partial record RegisterPooledBlob(
    PoolArgument Pool, BlobId BlobId, Bytes32 RootHash, ulong Size, byte EncodingType, bool Deletable) : Command
{
    internal override ushort CreatedObjects => 1;

    internal override void Execute(TransactionContext context) => PooledBlobRules.Register(context, this);
}

/// <summary>Certifies a blob in a pool. If the pool is a bucket, any account may do this.</summary>
/// <param name="Pool">The pool, or the bucket with its capability.</param>
/// <param name="BlobId">The id of the blob in the pool.</param>
/// <param name="Certificate">A certificate from the committee of the current epoch.</param>
[Command(43)]
internal sealed partial record CertifyPooledBlob(PoolArgument Pool, BlobId BlobId, Certificate Certificate) : Command
{
    internal override (Certificate Certificate, IntentType Type)? Evidence => (Certificate, IntentType.StorageConfirmation);

    internal override void Execute(TransactionContext context) => PooledBlobRules.Certify(context, this);
}

/// <summary>Deletes a deletable blob from a pool, which frees its capacity.</summary>
/// <param name="Pool">The pool, or the bucket with its capability.</param>
/// <param name="BlobId">The id of the blob in the pool.</param>
[Command(44)]
internal sealed partial record DeletePooledBlob(PoolArgument Pool, BlobId BlobId) : Command
{
    internal override void Execute(TransactionContext context) => PooledBlobRules.Delete(context, this);
}

/// <summary>Removes a blob from a pool that has expired.</summary>
/// <param name="Pool">The pool, which the sender must own.</param>
/// <param name="BlobId">The id of the blob in the pool.</param>
[Command(45)]
internal sealed partial record BurnExpiredPooledBlob(ObjectArgument Pool, BlobId BlobId) : Command
{
    internal override void Execute(TransactionContext context) => PooledBlobRules.BurnExpired(context, this);
}
