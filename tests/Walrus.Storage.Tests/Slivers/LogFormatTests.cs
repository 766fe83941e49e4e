using Walrus.Core.Identifiers;
using Walrus.Storage.Devices;
using Walrus.Storage.Slivers.Embedded;
using Walrus.Support.Stores;

namespace Walrus.Storage.Tests.Slivers;

/// <summary>
/// Checks the bytes of format version 3, as specified in <c>docs/spec/storage-format.md</c>. Any change to these bytes requires a new
/// format version.
/// </summary>
public sealed class LogFormatTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_files_match_the_golden_bytes()
    {
        var disk = new MemoryDevice();
        var options = new EmbeddedStoreOptions { NewId = () => new Guid("000102030405060708090a0b0c0d0e0f") };
        await using (EmbeddedSliverStore store = await EmbeddedSliverStore.OpenAsync(disk, null, options, Cancel))
        {
            await store.PutSliverAsync(Bytes.Key(7, 5, Axis.Secondary), Bytes.Of("sliver"), Cancel);
            await store.PutMetadataAsync(Bytes.Blob(7), Bytes.Of("meta"), Cancel);
            await store.PutSliversAsync(
                Bytes.Blob(8), Bytes.Of("meta"), [new(new ShardIndex(5), Axis.Secondary, Bytes.Of("sliver"))], Cancel);
        }
        Assert.Equal(["0000000001.slivers", "store"], disk.List());
        Assert.Equal(GoldenIdentity, Convert.ToHexStringLower(disk.Read("store")));
        Assert.Equal(GoldenSegment, Convert.ToHexStringLower(disk.Read("0000000001.slivers")));
    }

    private const string GoldenIdentity =
        "57414c534c4956520200000000000000030201000504070608090a0b0c0d0e0f00000000000000000000000000000000000000000000000000000000" +
        "79c52734";

    private const string GoldenSegment =
        "57414c534c4956520300000001000000030201000504070608090a0b0c0d0e0f00000000000000000000000000000000000000000000000000000000" +
        "d72c608c57535231010000000b00000006000000e52a16bc070000000000000000000000000000000000000000000000000000000000000001000000" +
        "40000000000000000000000012d1792f736c697665725753523101000000ffffffff040000009510071b070000000000000000000000000000000000" +
        "0000000000000000000000000000010000008e0000000000000000000000119ee1216d65746157535231070000000000000000000000000000000800" +
        "00000000000000000000000000000000000000000000000000000000000001000000da0000000000000000000000299c249957535270ffffffff0400" +
        "00009510071b7e0730256d657461575352700b00000006000000e52a16bc4d4de19f736c697665725753523105000000000000000000000000000000" +
        "030201000504070608090a0b0c0d0e0f0000000000000000000000000000000001000000540100000100000054010000e4426bd8";
}
