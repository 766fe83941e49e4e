using System.Diagnostics.CodeAnalysis;
using Walrus.Core;
using Walrus.Core.Bcs;
using Walrus.Ledger.Reads;

namespace Walrus.Client.Payments;

/// <summary>The header in which a reader sends its voucher to a gateway: base64 of the BCS form of a <see cref="SignedVoucher"/>.</summary>
internal static class VoucherHeader
{
    /// <summary>The name of the header.</summary>
    public const string Name = "X-Walrus-Voucher";

    // A signed voucher has 140 bytes, so longer values can be rejected without decoding them.
    private const int MaxLength = 256;

    /// <summary>Formats a voucher as a header value.</summary>
    public static string Format(SignedVoucher voucher) => Convert.ToBase64String(BcsFormat.ToBytes(voucher));

    /// <summary>Reads the header's value; the signature is not checked.</summary>
    public static bool TryParse(string? text, [NotNullWhen(true)] out SignedVoucher? voucher)
    {
        voucher = null;
        Span<byte> bytes = stackalloc byte[MaxLength];
        if (text is null or { Length: > MaxLength } || !Convert.TryFromBase64String(text, bytes, out int length))
            return false;
        try
        {
            voucher = BcsFormat.FromBytes<SignedVoucher>(bytes[..length]);
            return true;
        }
        catch (ProtocolException)
        {
            // The bytes are not a voucher.
            return false;
        }
    }
}
