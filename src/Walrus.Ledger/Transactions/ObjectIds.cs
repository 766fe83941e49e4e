using System.Buffers.Binary;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Hashing;
using Walrus.Ledger.Networks;

namespace Walrus.Ledger.Transactions;

/// <summary>Derives the ids of the objects that a transaction, an epoch change or the genesis creates.</summary>
internal static class ObjectIds
{
    private const byte Flag = 0xF1;

    /// <summary>Derives the id of object number <paramref name="counter"/> of the transaction with this digest.</summary>
    public static ObjectId Derive(Bytes32 digest, ulong counter)
    {
        Span<byte> preimage = stackalloc byte[1 + Bytes32.Length + sizeof(ulong)];
        preimage[0] = Flag;
        digest.CopyTo(preimage[1..]);
        BinaryPrimitives.WriteUInt64LittleEndian(preimage[(1 + Bytes32.Length)..], counter);
        return new ObjectId(LedgerHash.Of(preimage));
    }

    /// <summary>
    /// Derives the ticket of a sender's transaction. A certificate can name it before the transaction and its objects exist, and no other
    /// transaction has the same ticket.
    /// </summary>
    public static ObjectId Ticket(NetworkId network, Address sender, ulong nonce)
    {
        BcsWriter preimage = new(2 * Bytes32.Length + sizeof(ulong));
        preimage.Value(network);
        preimage.Value(sender);
        preimage.U64(nonce);
        return new ObjectId(LedgerHash.Tagged("walrus-cloud/ticket/1", preimage.Written.Span));
    }

    /// <summary>
    /// Returns the value that replaces the digest in the ids of objects created by the change to <paramref name="epoch"/>.
    /// </summary>
    public static Bytes32 EpochSeed(Epoch epoch)
    {
        Span<byte> number = stackalloc byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32LittleEndian(number, epoch.Value);
        return LedgerHash.Tagged("walrus-cloud/epoch/1", number);
    }
}
