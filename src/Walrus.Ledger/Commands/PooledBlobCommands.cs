using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Ledger.Execution;
using Walrus.Ledger.Pools;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Commands;

/// <summary>Registers a blob in a pool.</summary>
/// <param name="Pool">The pool, or the bucket with its capability.</param>
/// <param name="BlobId">Id of the blob.</param>
/// <param name="RootHash">Root of the Merkle tree over the sliver pairs.</param>
/// <param name="Size">Unencoded bytes.</param>
/// <param name="EncodingType">How it is encoded: 1.</param>
/// <param name="Deletable">Whether it may be deleted before the pool ends.</param>
[Command(42)]
public sealed partial record RegisterPooledBlob(
    PoolArgument Pool, BlobId BlobId, Bytes32 RootHash, ulong Size, byte EncodingType, bool Deletable) : Command
{
    internal override ushort CreatedObjects => 1;

    internal override void Execute(TransactionContext context) => PooledBlobRules.Register(context, this);
}

/// <summary>Certifies a blob in a pool; in a bucket any account may.</summary>
/// <param name="Pool">The pool, or the bucket with its capability.</param>
/// <param name="BlobId">The blob inside.</param>
/// <param name="Certificate">Signed by the committee of the current epoch.</param>
[Command(43)]
public sealed partial record CertifyPooledBlob(PoolArgument Pool, BlobId BlobId, Certificate Certificate) : Command
{
    internal override void Execute(TransactionContext context) => PooledBlobRules.Certify(context, this);
}

/// <summary>Deletes a deletable blob from a pool, which frees its capacity.</summary>
/// <param name="Pool">The pool, or the bucket with its capability.</param>
/// <param name="BlobId">The blob inside.</param>
[Command(44)]
public sealed partial record DeletePooledBlob(PoolArgument Pool, BlobId BlobId) : Command
{
    internal override void Execute(TransactionContext context) => PooledBlobRules.Delete(context, this);
}

/// <summary>Takes a blob out of a pool that has ended.</summary>
/// <param name="Pool">The pool; the sender owns it.</param>
/// <param name="BlobId">The blob inside.</param>
[Command(45)]
public sealed partial record BurnExpiredPooledBlob(ObjectArgument Pool, BlobId BlobId) : Command
{
    internal override void Execute(TransactionContext context) => PooledBlobRules.BurnExpired(context, this);
}
