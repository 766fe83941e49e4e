using Walrus.Storage;
using Walrus.Storage.Azure.Slivers.Bundles;
using Walrus.Storage.Slivers;
using Walrus.Support.Stores;

namespace Walrus.System.Tests.StorageServers.Slivers;

/// <summary>Checks the bundle format against golden bytes that were computed independently from the specification.</summary>
public sealed class BundleFormatTests
{
    private static readonly Guid Store = Guid.Parse("00112233-4455-6677-8899-aabbccddeeff");
    private static readonly BundleName Name = new(Store, Generation: 10, Number: 11, Bytes.Blob(0xcd));

    [Fact]
    public void The_bundle_name_and_table_match_the_specification()
    {
        Assert.Equal($"00112233445566778899aabbccddeeff/bundle/0000000a/0000000b-cd{new string('0', 62)}", Name.Path);
        Assert.Equal(Name, BundleName.TryParse(Name.Path));
        Assert.Null(BundleName.TryParse(Name.Path + ".copy"));
        byte[] table = BundleFormat.WriteTable(Name, [new(EntryKey.MetadataSlot, Bytes.Of("meta")), new(5, Bytes.Of("sliver"))]);
        Assert.Equal("5753423102000000ffffffff040000009510071b0500000006000000e52a16bc6a4ebde4", Convert.ToHexStringLower(table));

        Assert.Equal([36, 40], BundleFormat.TryReadTable(Name, table)!.Parts.Select(static part => part.Offset));
        Assert.Null(BundleFormat.TryReadTable(Name with { Number = 12 }, table));
        for (int i = 0; i < table.Length; i++)
        {
            Assert.Null(BundleFormat.TryReadTable(Name, table.AsSpan(0, i)));
            table[i] ^= 0x81;
            Assert.Null(BundleFormat.TryReadTable(Name, table));
            table[i] ^= 0x81;
        }
    }

    [Fact]
    public void A_store_stamp_matches_the_golden_bytes()
    {
        StoreStamp stamp = new(Store, Guid.AllBitsSet, Generation: 10);
        byte[] bytes = Convert.FromHexString(
            "57414c534c495652040000000000000033221100554477668899aabbccddeeff"
            + "ffffffffffffffffffffffffffffffff0a00000000000000000000001afbd094");
        Assert.Equal(bytes, stamp.ToBytes());
        Assert.Equal(stamp, StoreStamp.Parse(bytes, "store"));
        bytes[48] ^= 1;
        Assert.Throws<StorageFormatException>(() => StoreStamp.Parse(bytes, "store"));
    }
}
