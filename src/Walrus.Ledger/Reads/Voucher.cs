using System.Buffers.Binary;
using System.Text;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Networks;

namespace Walrus.Ledger.Reads;

/// <summary>A reader's promise to pay for all data that it has read through a channel since the channel was opened.</summary>
/// <param name="Channel">The channel.</param>
/// <param name="CumulativeBytes">The total unencoded bytes delivered. Each voucher includes the bytes of all earlier vouchers.</param>
/// <param name="Expiry">The last epoch in which the voucher can be settled.</param>
internal sealed record Voucher(ObjectId Channel, ulong CumulativeBytes, Epoch Expiry)
{
    private const string Tag = "walrus-cloud/voucher/1";

    /// <summary>Returns the bytes that the reader signs: <c>tag ‖ network id ‖ channel ‖ cumulative bytes u64 ‖ expiry u32</c>.</summary>
    public byte[] ToSignedBytes(NetworkId network)
    {
        byte[] bytes = new byte[Tag.Length + 2 * Bytes32.Length + sizeof(ulong) + sizeof(uint)];
        Span<byte> rest = bytes.AsSpan(Encoding.ASCII.GetBytes(Tag, bytes));
        network.Bytes.CopyTo(rest);
        Channel.Bytes.CopyTo(rest[Bytes32.Length..]);
        BinaryPrimitives.WriteUInt64LittleEndian(rest[(2 * Bytes32.Length)..], CumulativeBytes);
        BinaryPrimitives.WriteUInt32LittleEndian(rest[(2 * Bytes32.Length + sizeof(ulong))..], Expiry.Value);
        return bytes;
    }

    internal void Write(BcsWriter writer)
    {
        writer.Value(Channel);
        writer.U64(CumulativeBytes);
        writer.U32(Expiry.Value);
    }

    internal static Voucher Read(ref BcsReader reader) => new(ObjectId.Read(ref reader), reader.U64(), new Epoch(reader.U32()));
}
