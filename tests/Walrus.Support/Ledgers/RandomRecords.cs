using System.Collections.Immutable;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Signatures;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Events;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Pools;
using Walrus.Ledger.Reads;
using Walrus.Ledger.Transactions;

namespace Walrus.Support.Ledgers;

/// <summary>Creates records by passing random arguments to their constructors. The same seed produces the same records.</summary>
internal sealed class RandomRecords(int seed)
{
    /// <summary>The public key that all records use, because random bytes are not a valid key.</summary>
    public static readonly BlsPublicKey Key = BlsPublicKey.Parse(Convert.FromHexString(
        "95eacc3adc09c827593f581e8e2de068bf4cf5d0c0eb29e5372f0d23364788ee0f9beb112c8a7e9c2f0c720433705cf0"));

    private readonly Random _random = new(seed);

    /// <summary>Returns all concrete types of a closed hierarchy.</summary>
    public static IEnumerable<Type> KindsOf<T>() =>
        typeof(T).Assembly.GetTypes().Where(static type => type.IsSubclassOf(typeof(T)) && !type.IsAbstract);

    /// <summary>Creates a random value of the specified type.</summary>
    public object Make(Type type) => Type.GetTypeCode(type) switch
    {
        _ when type == typeof(UnprovenReason) => Coin() ? UnprovenReason.Refuted : UnprovenReason.NotCommitted,
        TypeCode.Boolean => Coin(),
        TypeCode.Byte => (byte)_random.Next(256),
        TypeCode.UInt16 => (ushort)_random.Next(65_536),
        // An int holds the number of shards that support a vote, which is serialized as 16 bits in BCS.
        TypeCode.Int32 => _random.Next(65_536),
        TypeCode.UInt32 => (uint)_random.NextInt64(1L << 32),
        TypeCode.UInt64 => (ulong)_random.NextInt64(long.MinValue, long.MaxValue),
        TypeCode.String => string.Concat(Enumerable.Range(0, _random.Next(6)).Select(_ => "aB9 é漢"[_random.Next(6)])),
        _ when type.IsConstructedGenericType => MakeGeneric(type),
        _ => MakeKnown(type) ?? Construct(type),
    };

    private T Make<T>() => (T)Make(typeof(T));

    private object? MakeKnown(Type type) => type switch
    {
        _ when type == typeof(Bytes32) => new Bytes32(Bytes(32)),
        _ when type == typeof(Certificate) => new Certificate(Bytes(96), Bytes(_random.Next(5)), Bytes(_random.Next(200))),
        _ when type == typeof(BlobAttributes) =>
            BlobAttributes.Empty.With(Make<string>(), Make<string>()).With(Make<string>(), Make<string>()),
        _ when type == typeof(BlsPublicKey) => Key,
        _ when type == typeof(ObjectArgument) => Coin() ? ObjectArgument.Created(Make<ushort>()) : Make<ObjectId>(),
        _ when type == typeof(PoolArgument) => Coin()
            ? PoolArgument.Pool(Make<ObjectArgument>())
            : PoolArgument.Bucket(Make<ObjectArgument>(), Coin() ? Make<ObjectArgument>() : null),
        _ when type == typeof(Authority) => Coin() ? Authority.Of(Make<Address>()) : Authority.Of(Make<ObjectId>()),
        _ when type == typeof(SignedVoucher) => BcsFormat.FromBytes<SignedVoucher>(Bytes(32 + 8 + 4 + 32 + 64)),
        _ when type == typeof(GovernedChange) => Coin()
            ? new GovernedChange.SetParameter((GovernedParameter)Make<ushort>(), Make<ulong>())
            : new GovernedChange.Activate((Feature)Make<ushort>()),
        _ => null,
    };

    private object MakeGeneric(Type type)
    {
        Type element = type.GenericTypeArguments[0];
        if (type == typeof(ReadOnlyMemory<byte>))
            return new ReadOnlyMemory<byte>(Bytes(BlsSignature.Length));
        if (type.GetGenericTypeDefinition() == typeof(ImmutableArray<>))
            return new Func<ImmutableArray<int>>(MakeArray<int>).Method.GetGenericMethodDefinition()
                .MakeGenericMethod(element).Invoke(this, null)!;
        // A boxed nullable value is either the underlying value or null.
        return Coin() ? Make(element) : null!;
    }

    private ImmutableArray<T> MakeArray<T>() => [.. Enumerable.Range(0, _random.Next(4)).Select(_ => Make<T>())];

    private object Construct(Type type) =>
        type.GetConstructors().MaxBy(static constructor => constructor.GetParameters().Length) is { } constructor
            ? constructor.Invoke([.. constructor.GetParameters().Select(parameter => Make(parameter.ParameterType))])
            : throw new ArgumentException($"{type} cannot be made: say how in {nameof(MakeKnown)}.", nameof(type));

    private byte[] Bytes(int length)
    {
        byte[] bytes = new byte[length];
        _random.NextBytes(bytes);
        return bytes;
    }

    private bool Coin() => _random.Next(2) == 0;
}
