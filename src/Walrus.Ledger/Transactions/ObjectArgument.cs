using System.Globalization;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Transactions;

/// <summary>
/// Identifies an object that a command operates on. It is either an existing object, or one that an earlier command in the same transaction
/// creates. A new object is identified by its index, because its id depends on the digest of the whole transaction.
/// </summary>
internal readonly record struct ObjectArgument : IBcs<ObjectArgument>
{
    private readonly ObjectId _id;
    private readonly ushort? _counter;

    private ObjectArgument(ObjectId id, ushort? counter)
    {
        _id = id;
        _counter = counter;
    }

    /// <summary>Refers to an existing object.</summary>
    public static implicit operator ObjectArgument(ObjectId id) => FromObjectId(id);

    /// <summary>Refers to an existing object.</summary>
    public static ObjectArgument FromObjectId(ObjectId id) => new(id, null);

    /// <summary>Refers to the object that this transaction creates at the zero-based index <paramref name="counter"/>.</summary>
    public static ObjectArgument Created(ushort counter) => new(default, counter);

    /// <summary>Returns the object's id, given the digest of the transaction that contains the argument.</summary>
    public ObjectId Resolve(TransactionDigest digest) => _counter is { } counter ? ObjectIds.Derive(digest.Bytes, counter) : _id;

    /// <summary>Returns the id, or <c>created:</c> followed by the index.</summary>
    public override string ToString() =>
        _counter is { } counter ? string.Create(CultureInfo.InvariantCulture, $"created:{counter}") : _id.ToString();

    /// <inheritdoc/>
    public void Write(BcsWriter writer)
    {
        writer.Uleb(_counter is null ? 0u : 1u);
        if (_counter is { } counter)
            writer.U16(counter);
        else
            writer.Value(_id);
    }

    /// <inheritdoc/>
    public static ObjectArgument Read(ref BcsReader reader) => reader.Uleb() switch
    {
        0 => FromObjectId(ObjectId.Read(ref reader)),
        1 => Created(reader.U16()),
        int other => throw new BcsException($"{other} is not a kind of object argument."),
    };
}
