using System.Collections.Immutable;

namespace Walrus.Core.Messages;

/// <summary>
/// Encodes sets of committee members as bitmaps. Member t is bit t mod 8 of byte t / 8, counting from the least significant bit.
/// </summary>
internal static class SignerBitmap
{
    /// <summary>Creates a bitmap of ceil(members / 8) bytes.</summary>
    /// <param name="signers">The member indices, in any order. Duplicates are ignored.</param>
    /// <param name="members">The number of members in the committee.</param>
    /// <exception cref="InvalidCertificateException">A signer index is out of range.</exception>
    public static byte[] FromSigners(IEnumerable<ushort> signers, int members)
    {
        ArgumentNullException.ThrowIfNull(signers);
        byte[] bitmap = new byte[(members + 7) / 8];
        foreach (ushort signer in signers)
        {
            if (signer >= members)
                throw BeyondLastMember(signer, members);
            bitmap[signer / 8] |= (byte)(1 << (signer % 8));
        }

        return bitmap;
    }

    /// <summary>Returns the members whose bits are set, in ascending order. Missing bytes are treated as zero.</summary>
    /// <exception cref="InvalidCertificateException">The bitmap is longer than needed, or has a bit beyond the last member.</exception>
    public static ImmutableArray<ushort> ToSigners(ReadOnlySpan<byte> bitmap, int members)
    {
        if (bitmap.Length > (members + 7) / 8)
        {
            throw new InvalidCertificateException(
                CertificateReasons.InvalidBitmap, $"A bitmap of {bitmap.Length} bytes is too long for {members} members.");
        }

        ImmutableArray<ushort>.Builder signers = ImmutableArray.CreateBuilder<ushort>();
        for (int member = 0; member < 8 * bitmap.Length; member++)
        {
            if ((bitmap[member / 8] >> (member % 8) & 1) == 0)
                continue;
            if (member >= members)
                throw BeyondLastMember(member, members);
            signers.Add((ushort)member);
        }

        return signers.ToImmutable();
    }

    private static InvalidCertificateException BeyondLastMember(int signer, int members) =>
        new(CertificateReasons.InvalidBitmap, $"Signer {signer} is beyond the last of {members} members.");
}
