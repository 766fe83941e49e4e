using System.Buffers.Binary;
using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Stores;

/// <summary>Encodes keys as fixed-length bytes that sort in the same order as the keys.</summary>
internal sealed record KeyFormat<T>(int Length, Action<Span<byte>, T> Write, Func<ReadOnlySpan<byte>, T> Read)
{
    /// <summary>The highest key.</summary>
    public T Last { get; } = Read([.. Enumerable.Repeat(byte.MaxValue, Length)]);

    public byte[] Encode(Section section, T key)
    {
        byte[] bytes = new byte[1 + Length];
        bytes[0] = (byte)section;
        Write(bytes.AsSpan(1), key);
        return bytes;
    }

    /// <summary>Returns the format of a pair of keys, which sorts by this key first.</summary>
    public KeyFormat<(T, TNext)> Then<TNext>(KeyFormat<TNext> next) => new(
        Length + next.Length,
        (bytes, pair) =>
        {
            Write(bytes[..Length], pair.Item1);
            next.Write(bytes[Length..], pair.Item2);
        },
        bytes => (Read(bytes[..Length]), next.Read(bytes[Length..])));

    public KeyFormat<TOther> As<TOther>(Func<TOther, T> unwrap, Func<T, TOther> wrap) =>
        new(Length, (bytes, key) => Write(bytes, unwrap(key)), bytes => wrap(Read(bytes)));
}

/// <summary>The formats of simple keys.</summary>
internal static class KeyFormats
{
    public static readonly KeyFormat<byte> U8 = new(1, static (bytes, key) => bytes[0] = key, static bytes => bytes[0]);
    public static readonly KeyFormat<uint> U32 = new(4, BinaryPrimitives.WriteUInt32BigEndian, BinaryPrimitives.ReadUInt32BigEndian);
    public static readonly KeyFormat<ulong> U64 = new(8, BinaryPrimitives.WriteUInt64BigEndian, BinaryPrimitives.ReadUInt64BigEndian);
    public static readonly KeyFormat<Bytes32> Hash = new(32, static (bytes, key) => key.CopyTo(bytes), static bytes => new(bytes));
    public static readonly KeyFormat<Epoch> Epoch = U32.As<Epoch>(static key => key.Value, static value => new(value));
    public static readonly KeyFormat<Address> Address = Hash.As<Address>(static key => key.Bytes, static bytes => new(bytes));
    public static readonly KeyFormat<ObjectId> ObjectId = Hash.As<ObjectId>(static key => key.Bytes, static bytes => new(bytes));
    public static readonly KeyFormat<BlobId> BlobId = Hash.As<BlobId>(static key => key.Bytes, static bytes => new(bytes));
}
