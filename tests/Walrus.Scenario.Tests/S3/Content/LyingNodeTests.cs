using System.Security.Cryptography;
using Walrus.Client.Reading;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Gateway.Development;
using Walrus.Hosting.Transport;
using Walrus.Network.Support.S3;
using Walrus.Runtime.Nodes;
using Walrus.S3;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Model;
using Walrus.Storage.Slivers;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.S3.Content;

/// <summary>Tests that downloads, which rely on authentication tags for encrypted objects, never return incorrect bytes.</summary>
public sealed class LyingNodeTests(Networks networks)
{
    [Theory]
    [InlineData(NodeFaultKind.Lie, false, "full")]
    [InlineData(NodeFaultKind.Lie, true, "full")]
    [InlineData(NodeFaultKind.BitRot, false, "full")]
    [InlineData(NodeFaultKind.Lie, false, "compact")]
    internal async Task Objects_and_ranges_are_read_correctly_when_any_one_node_is_faulty(
        NodeFaultKind fault, bool isPublic, string encoding)
    {
        // The default in-process transport would read slivers directly, without a request.
        using SocketTransport transport = new();
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(
            new() { Nodes = 4, Epoch = TimeSpan.FromDays(30), Transport = transport });
        TestBucket bucket = await network.CreateBucketAsync("bucket", encoding, isPublic ? "x-amz-acl: public-read" : "");
        Dictionary<string, byte[]> objects = [];
        foreach (int size in new[] { 1000, 2000, 3000, 4 * FrameCipher.FrameBytes, 2_000_000 })
            await bucket.PutAsync($"{size}", objects[$"{size}"] = TestBucket.Bytes(size));
        await bucket.WaitAsync(minutes: 10);
        Assert.Contains(encoding == "full" ? "x-walrus-quilt-patch-id" : "x-walrus-blob-offset", (await bucket.GetAsync("2000")).Headers);

        // Damage persists until it is repaired, so it is injected into only one node.
        foreach (WalrusTestNode liar in network.Nodes.Take(fault == NodeFaultKind.Lie ? 4 : 1))
        {
            await liar.InjectAsync(new NodeFault(fault, Rate: 1, Seed: liar.Index));
            foreach ((string key, byte[] bytes) in objects)
            {
                await bucket.AssertHoldsAsync(key, bytes);
                Reply part = await bucket.SendAsync($"GET {key}", headers: $"Range: bytes={bytes.Length / 3}-{bytes.Length - 8}");
                Assert.Equal(bytes[(bytes.Length / 3)..^7], part.Is("206").Body);
            }

            await liar.HealAsync();
        }

        PeerObservations seen = bucket.Service<PeerObservations>();
        Assert.Equal(fault == NodeFaultKind.Lie, network.Nodes.Any(node => seen.Count(node.Name, NodeObservationKind.Wrong) > 0));
    }

    [Fact]
    public async Task Prefetched_parts_stay_in_order_when_a_node_returns_wrong_data()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        byte[][] parts = [TestBucket.Bytes(5 << 20, seed: 1), TestBucket.Bytes(5 << 20, seed: 2), TestBucket.Bytes(500_000, seed: 3)];
        string upload = await bucket.StartUploadAsync("file");
        List<(int, string)> stored = [];
        foreach ((int index, byte[] part) in parts.Index())
            stored.Add((index + 1, (await bucket.PutAsync($"file?uploadId={upload}&partNumber={index + 1}", part)).Headers["ETag"]));
        (await bucket.CompleteAsync("file", upload, [.. stored])).Is("200");

        foreach (WalrusTestNode liar in network.Nodes.Take(4))
        {
            await liar.InjectAsync(new NodeFault(NodeFaultKind.Lie, Rate: 1, Seed: liar.Index));
            await bucket.AssertHoldsAsync("file", [.. parts.SelectMany(static part => part)]);
            await liar.HealAsync();
        }

        PeerObservations seen = bucket.Service<PeerObservations>();
        Assert.Contains(network.Nodes, node => seen.Count(node.Name, NodeObservationKind.Wrong) > 0);
    }

    [Fact]
    public async Task Corruption_in_a_later_frame_does_not_repeat_or_drop_bytes()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        byte[] bytes = TestBucket.Bytes(1_000_000);
        await bucket.PutAsync("file", bytes);

        string liar = await ChangeSliverAsync(bucket, "file", row: 2, static (_, data) => data[^1] ^= 1);

        await bucket.AssertHoldsAsync("file", bytes);
        Assert.True(bucket.Service<PeerObservations>().Count(liar, NodeObservationKind.Wrong) > 0);
    }

    [Fact]
    public async Task Node_with_the_key_cannot_forge_a_locked_version()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await (await TestBucket.CreateAsync(network)).EnableLockAsync();
        byte[] bytes = TestBucket.Bytes(1_000_000), forged = new byte[FrameCipher.FrameBytes];
        await bucket.PutAsync("open", bytes);
        await bucket.PutAsync("locked", bytes, Locks.Header(days: 3));
        await ChangeSliverAsync(bucket, "open", row: 0, ForgeFirstFrame);
        await ChangeSliverAsync(bucket, "locked", row: 0, ForgeFirstFrame);

        // The first read confirms that the forgery passes the tag check.
        Assert.Equal(forged, (await bucket.GetAsync("open")).Body[..forged.Length]);
        await bucket.AssertHoldsAsync("locked", bytes);

        void ForgeFirstFrame(Extent extent, Span<byte> data)
        {
            using AesGcm cipher = new(bucket.Service<S3Setup>().Key.OpenExtentKey(extent.SealedKey!), tagSizeInBytes: 16);
            cipher.Encrypt(nonce: new byte[12], forged, data[..forged.Length], data[forged.Length..FrameCipher.SealedFrameBytes]);
        }
    }

    /// <summary>Changes a systematic sliver of an object's blob in the store, with a valid checksum. Returns the node's name.</summary>
    private static async Task<string> ChangeSliverAsync(TestBucket bucket, string key, int row, Action<Extent, Span<byte>> change)
    {
        BlobId blob = BlobId.Parse((await bucket.LocateAsync(key)).BlobIds.Single());
        Extent extent = await bucket.Service<CatalogDatabase>().QueryAsync(async db =>
        {
            long[] ids = [.. Enumerable.Range(1, (int)await db.NumberAsync("SELECT max(id) FROM extent")).Select(static id => (long)id)];
            return (await db.FindExtentsAsync(ids)).Single(found => found.Location?.Blob == blob);
        });
        RedStuffParameters parameters = new(10);
        SliverKey sliver = new(blob, parameters.ShardOf(new SliverPairIndex(row), blob), Axis.Primary);
        WalrusTestNode node = bucket.Network.Nodes.Single(node => node.Store.ContainsSliver(sliver));
        using var stored = await node.Store.ReadSliverAsync(sliver);
        byte[] bcs = stored!.Memory.ToArray();
        int length = parameters.SliverLength(Axis.Primary, extent.Length);
        change(extent, bcs.AsSpan(bcs.Length - 2 * sizeof(ushort) - length, length));
        await node.Store.DeleteSliverAsync(sliver);
        await node.Store.PutSliverAsync(sliver, bcs);
        return node.Name;
    }
}
