using Walrus.Core.Identifiers;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Execution;
using Walrus.Ledger.Pools;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Commands;

/// <summary>Changes the attributes of a pooled blob.</summary>
/// <param name="Pool">The pool, which the sender must own.</param>
/// <param name="BlobId">The id of the blob in the pool.</param>
internal abstract record PooledAttributeCommand(ObjectArgument Pool, BlobId BlobId) : Command
{
    private protected abstract Func<BlobAttributes?, BlobAttributes?> Change { get; }

    internal override void Execute(TransactionContext context) => PooledBlobRules.ChangeAttributes(context, this, Change);
}

/// <summary>Attaches attributes to a pooled blob that has none.</summary>
/// <param name="Pool">The pool, which the sender must own.</param>
/// <param name="BlobId">The id of the blob in the pool.</param>
/// <param name="Attributes">The attribute names and values.</param>
[Command(52)]
internal sealed partial record AddPooledAttributes(ObjectArgument Pool, BlobId BlobId, BlobAttributes Attributes)
    : PooledAttributeCommand(Pool, BlobId)
{
    private protected override Func<BlobAttributes?, BlobAttributes?> Change => AttributeChanges.Add(Attributes);
}

/// <summary>Replaces the attributes of a pooled blob.</summary>
/// <param name="Pool">The pool, which the sender must own.</param>
/// <param name="BlobId">The id of the blob in the pool.</param>
/// <param name="Attributes">The attribute names and values.</param>
[Command(53)]
internal sealed partial record ReplacePooledAttributes(ObjectArgument Pool, BlobId BlobId, BlobAttributes Attributes)
    : PooledAttributeCommand(Pool, BlobId)
{
    private protected override Func<BlobAttributes?, BlobAttributes?> Change => AttributeChanges.Replace(Attributes);
}

/// <summary>Removes all attributes of a pooled blob. The blob must have attributes.</summary>
/// <param name="Pool">The pool, which the sender must own.</param>
/// <param name="BlobId">The id of the blob in the pool.</param>
[Command(54)]
internal sealed partial record TakePooledAttributes(ObjectArgument Pool, BlobId BlobId)
    : PooledAttributeCommand(Pool, BlobId)
{
    private protected override Func<BlobAttributes?, BlobAttributes?> Change => AttributeChanges.Take;
}

/// <summary>Sets one attribute of a pooled blob.</summary>
/// <param name="Pool">The pool, which the sender must own.</param>
/// <param name="BlobId">The id of the blob in the pool.</param>
/// <param name="Key">The name.</param>
/// <param name="Value">The value.</param>
[Command(55)]
internal sealed partial record SetPooledAttribute(ObjectArgument Pool, BlobId BlobId, string Key, string Value)
    : PooledAttributeCommand(Pool, BlobId)
{
    private protected override Func<BlobAttributes?, BlobAttributes?> Change => AttributeChanges.Set(Key, Value);
}

/// <summary>Removes one attribute of a pooled blob. The attribute must exist.</summary>
/// <param name="Pool">The pool, which the sender must own.</param>
/// <param name="BlobId">The id of the blob in the pool.</param>
/// <param name="Key">The name.</param>
[Command(56)]
internal sealed partial record RemovePooledAttribute(ObjectArgument Pool, BlobId BlobId, string Key)
    : PooledAttributeCommand(Pool, BlobId)
{
    private protected override Func<BlobAttributes?, BlobAttributes?> Change => AttributeChanges.Remove(Key);
}

/// <summary>Removes one attribute of a pooled blob if it exists.</summary>
/// <param name="Pool">The pool, which the sender must own.</param>
/// <param name="BlobId">The id of the blob in the pool.</param>
/// <param name="Key">The name.</param>
[Command(57)]
internal sealed partial record RemovePooledAttributeIfPresent(ObjectArgument Pool, BlobId BlobId, string Key)
    : PooledAttributeCommand(Pool, BlobId)
{
    private protected override Func<BlobAttributes?, BlobAttributes?> Change => AttributeChanges.RemoveIfPresent(Key);
}
