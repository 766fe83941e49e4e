using System.Buffers.Binary;
using System.Security.Cryptography;
using Walrus.Core.Buffers;
using Walrus.Core.Identifiers;
using Walrus.Storage.Postgres.Journals;

namespace Walrus.Runtime.Replication;

/// <summary>
/// Lets a cluster's orderer tell the other processes which signatures it has verified, so that only it computes their pairings. A voucher
/// is an HMAC of the whole check under a key from the cluster's secret, so access to the database cannot forge one. A process that gets no
/// voucher, such as one that catches up, verifies the signature itself.
/// </summary>
internal sealed class SignatureVouchers(byte[] key) : IAppendRemarks
{
    private const int VoucherLength = 16;

    private readonly Queue<UInt128> _unsent = [];
    private readonly LruCache<UInt128, object> _heard = new(capacity: 4096);

    /// <summary>Records that this process has found a signature valid. The voucher goes out if it writes the next block.</summary>
    /// <param name="check">The digest of the signers' keys, the signature and the message.</param>
    public void Vouch(Bytes32 check)
    {
        UInt128 voucher = VoucherFor(check);
        lock (_unsent)
        {
            _unsent.Enqueue(voucher);
            if (_unsent.Count * VoucherLength > IAppendRemarks.MaxLength)
                _unsent.Dequeue();
        }
    }

    public bool IsVouchedFor(Bytes32 check) => _heard.Find(VoucherFor(check)) is not null;

    public byte[] Take()
    {
        lock (_unsent)
        {
            byte[] remark = new byte[_unsent.Count * VoucherLength];
            for (Span<byte> rest = remark; !rest.IsEmpty; rest = rest[VoucherLength..])
                BinaryPrimitives.WriteUInt128LittleEndian(rest, _unsent.Dequeue());
            return remark;
        }
    }

    public void Hear(ReadOnlySpan<byte> remark)
    {
        for (; remark.Length >= VoucherLength; remark = remark[VoucherLength..])
            _heard.GetOrAdd(BinaryPrimitives.ReadUInt128LittleEndian(remark), this);
    }

    private UInt128 VoucherFor(Bytes32 check) => BinaryPrimitives.ReadUInt128LittleEndian(HMACSHA256.HashData(key, check.ToArray()));
}
