using Walrus.Core.Bcs;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Pools;

/// <summary>Identifies the pool that a command operates on, which is either the sender's own pool or the pool of a bucket.</summary>
internal readonly record struct PoolArgument : IBcs<PoolArgument>
{
    private PoolArgument(ObjectArgument target, bool isBucket, ObjectArgument? capability)
    {
        Target = target;
        IsBucket = isBucket;
        Capability = capability;
    }

    /// <summary>The pool or bucket.</summary>
    public ObjectArgument Target { get; }

    /// <summary>Whether the target is a bucket.</summary>
    public bool IsBucket { get; }

    /// <summary>The sender's capability for the bucket. Certifying a blob does not require a capability.</summary>
    public ObjectArgument? Capability { get; }

    /// <summary>Refers to a pool that the sender owns.</summary>
    public static PoolArgument Pool(ObjectArgument pool) => new(pool, false, null);

    /// <summary>Refers to the pool of a bucket, with the sender's capability if the command needs one.</summary>
    public static PoolArgument Bucket(ObjectArgument bucket, ObjectArgument? capability = null) => new(bucket, true, capability);

    /// <inheritdoc/>
    public void Write(BcsWriter writer)
    {
        writer.Uleb(IsBucket ? 1u : 0u);
        writer.Value(Target);
        if (IsBucket)
            writer.Option(Capability, static (w, capability) => w.Value(capability));
    }

    /// <inheritdoc/>
    public static PoolArgument Read(ref BcsReader reader) => reader.Uleb() switch
    {
        0 => Pool(ObjectArgument.Read(ref reader)),
        1 => Bucket(ObjectArgument.Read(ref reader), reader.Option(static (ref BcsReader r) => ObjectArgument.Read(ref r))),
        int other => throw new BcsException($"{other} is not a kind of pool argument."),
    };
}
