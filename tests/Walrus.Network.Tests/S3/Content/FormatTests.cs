using System.Security.Cryptography;
using Walrus.S3;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Model;

namespace Walrus.Network.Tests.S3.Content;

/// <summary>
/// Tests the formats that stored data depends on. The encrypted values were computed with another implementation, from
/// docs/spec/s3-formats.md.
/// </summary>
public sealed class FormatTests
{
    private static readonly MasterKey Master = new([.. Enumerable.Range(0, 32).Select(static value => (byte)value)]);

    [Fact]
    public void Root_key_is_derived_from_the_master_key() =>
        Assert.Equal(new S3Credentials("WKC47A0429ABFCF73754", "54cea3b261b6f2d069a4f9420bf84fcc6be9d900"), Master.DeriveRootKey());

    [Fact]
    public async Task Frame_decrypts_only_at_its_own_position()
    {
        Assert.Equal("walrus".ToUtf8(), await DecryptAsync(frame: 5));
        await Assert.ThrowsAnyAsync<CryptographicException>(() => DecryptAsync(frame: 4));

        static async Task<byte[]> DecryptAsync(long frame)
        {
            byte[] key = Convert.FromHexString("0707070707070707070707070707070707070707070707071fa2254d2a0d98bfb09d74a25dcc7e25c9a89fdb7a97514b78330d77f05d907838f3dcd6f12ebbc051d17ffe92dabe23");
            using MemoryStream plain = new();
            using var cipher = FrameCipher.CreateDecryptor(Master, key, frame, bytes => plain.WriteAsync(bytes));
            await cipher.WriteAsync(Convert.FromHexString("96715f559d01edd0caa496e5464d4e591dc8925c5f1f"));
            await cipher.FlushAsync();
            return plain.ToArray();
        }
    }

    [Fact]
    public void Part_list_encoding_is_stable()
    {
        byte[] bytes = [2, 1, 1, 5, .. "CRC32"u8, 4, 1, 2, 3, 4, 0x81, 0x01, 0, 9];

        Part part = Assert.Single(Part.Decode(bytes));

        Assert.Equal((2, new Segment(129, 0, 9)), (part.Number, Assert.Single(part.Segments)));
        Assert.Equal(bytes, Part.Encode([part]));
    }
}
