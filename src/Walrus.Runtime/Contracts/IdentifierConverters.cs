using System.Buffers.Binary;
using Walrus.Core.Identifiers;

namespace Walrus.Runtime.Contracts;

/// <summary>The serialization surrogate for a 32-byte value in grain messages.</summary>
[GenerateSerializer, Immutable, Alias("walrus.bytes32")]
internal struct Bytes32Surrogate
{
    /// <summary>The first sixteen bytes, big-endian.</summary>
    [Id(0)] public UInt128 High { get; set; }

    /// <summary>The last sixteen bytes, big-endian.</summary>
    [Id(1)] public UInt128 Low { get; set; }

    internal static Bytes32Surrogate Of(Bytes32 value)
    {
        Span<byte> bytes = stackalloc byte[Bytes32.Length];
        value.CopyTo(bytes);
        return new() { High = BinaryPrimitives.ReadUInt128BigEndian(bytes), Low = BinaryPrimitives.ReadUInt128BigEndian(bytes[16..]) };
    }

    internal readonly Bytes32 ToBytes32()
    {
        Span<byte> bytes = stackalloc byte[Bytes32.Length];
        BinaryPrimitives.WriteUInt128BigEndian(bytes, High);
        BinaryPrimitives.WriteUInt128BigEndian(bytes[16..], Low);
        return new Bytes32(bytes);
    }
}

/// <summary>Serializes a <see cref="BlobId"/> in grain messages.</summary>
[RegisterConverter]
internal sealed class BlobIdConverter : IConverter<BlobId, Bytes32Surrogate>
{
    /// <inheritdoc/>
    public BlobId ConvertFromSurrogate(in Bytes32Surrogate surrogate) => new(surrogate.ToBytes32());

    /// <inheritdoc/>
    public Bytes32Surrogate ConvertToSurrogate(in BlobId value) => Bytes32Surrogate.Of(value.Bytes);
}

/// <summary>Serializes an <see cref="ObjectId"/> in grain messages.</summary>
[RegisterConverter]
internal sealed class ObjectIdConverter : IConverter<ObjectId, Bytes32Surrogate>
{
    /// <inheritdoc/>
    public ObjectId ConvertFromSurrogate(in Bytes32Surrogate surrogate) => new(surrogate.ToBytes32());

    /// <inheritdoc/>
    public Bytes32Surrogate ConvertToSurrogate(in ObjectId value) => Bytes32Surrogate.Of(value.Bytes);
}

/// <summary>Serializes an <see cref="Address"/> in grain messages.</summary>
[RegisterConverter]
internal sealed class AddressConverter : IConverter<Address, Bytes32Surrogate>
{
    /// <inheritdoc/>
    public Address ConvertFromSurrogate(in Bytes32Surrogate surrogate) => new(surrogate.ToBytes32());

    /// <inheritdoc/>
    public Bytes32Surrogate ConvertToSurrogate(in Address value) => Bytes32Surrogate.Of(value.Bytes);
}

/// <summary>The serialization surrogate for a 32-bit number in grain messages.</summary>
[GenerateSerializer, Immutable, Alias("walrus.u32")]
internal struct NumberSurrogate
{
    /// <summary>The number.</summary>
    [Id(0)] public uint Value { get; set; }
}

/// <summary>Serializes an <see cref="Epoch"/> in grain messages.</summary>
[RegisterConverter]
internal sealed class EpochConverter : IConverter<Epoch, NumberSurrogate>
{
    /// <inheritdoc/>
    public Epoch ConvertFromSurrogate(in NumberSurrogate surrogate) => new(surrogate.Value);

    /// <inheritdoc/>
    public NumberSurrogate ConvertToSurrogate(in Epoch value) => new() { Value = value.Value };
}

/// <summary>Serializes a <see cref="ShardIndex"/> in grain messages.</summary>
[RegisterConverter]
internal sealed class ShardIndexConverter : IConverter<ShardIndex, NumberSurrogate>
{
    /// <inheritdoc/>
    public ShardIndex ConvertFromSurrogate(in NumberSurrogate surrogate) => new((int)surrogate.Value);

    /// <inheritdoc/>
    public NumberSurrogate ConvertToSurrogate(in ShardIndex value) => new() { Value = value.Value };
}
