using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Committees;

/// <summary>The party that may act for a node: an account, or the owner of an object.</summary>
public readonly record struct Authority : IBcs<Authority>
{
    private readonly Bytes32 _id;
    private readonly bool _isObject;

    private Authority(Bytes32 id, bool isObject)
    {
        _id = id;
        _isObject = isObject;
    }

    /// <summary>The account, or null if the authority is an object.</summary>
    public Address? Account => _isObject ? null : new Address(_id);

    /// <summary>The object whose owner is authorized, or null if the authority is an account.</summary>
    public ObjectId? Object => _isObject ? new ObjectId(_id) : null;

    /// <summary>Creates an authority for an account.</summary>
    public static Authority Of(Address account) => new(account.Bytes, isObject: false);

    /// <summary>Creates an authority for the owner of an object.</summary>
    public static Authority Of(ObjectId item) => new(item.Bytes, isObject: true);

    /// <inheritdoc/>
    public override string ToString() => $"{(_isObject ? "object" : "account")} {new ObjectId(_id)}";

    /// <inheritdoc/>
    public void Write(BcsWriter writer)
    {
        writer.Uleb(_isObject ? 1u : 0u);
        writer.Bytes32(_id);
    }

    /// <inheritdoc/>
    public static Authority Read(ref BcsReader reader) => reader.Uleb() switch
    {
        0 => Of(Address.Read(ref reader)),
        1 => Of(ObjectId.Read(ref reader)),
        int other => throw new BcsException($"{other} is not a kind of authority."),
    };
}
