using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Core.Bcs;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Metadata;
using Walrus.Core.Signatures;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Transactions;
using Walrus.Network.Support.Gateway;
using Walrus.Network.Support.Gateway.Publishing;
using Walrus.Network.Tests.Gateway.Publishing;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Slivers;
using Walrus.Support.Blobs;
using Walrus.Testing;

namespace Walrus.Network.Tests.Node.Http;

/// <summary>Tests the route on which a node's own gateway sends columns before their blob is registered.</summary>
public sealed class ShareRouteTests(OwnClusterFixture fixture) : IClassFixture<OwnClusterFixture>
{
    private static readonly ObjectId Ticket = new(new Bytes32(GatewayFixture.Bytes(0, Bytes32.Length)));

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    private WalrusNetwork Network => fixture.Network;

    private CommitteeSnapshot Committee => Network.Services(0).GetRequiredService<CommitteeDirectory>().Current;

    private CommitteeMember Member => Committee.Members[0];

    private ISliverStore Store => Network.Nodes.Single(node => node.Name == Member.Name).Store;

    private BlsSecretKey Key => Network.Keys.Protocol(Member.Name);

    [Fact]
    public async Task A_share_in_several_bundles_gets_a_receipt_and_is_kept_for_two_epochs()
    {
        (VerifiedBlobMetadata blob, byte[][] entries) = Encode(seed: 1);

        (HttpStatusCode status, byte[] receipt) = await PutAsync(blob, Join(entries[..3], entries[3..]));

        Assert.Equal(HttpStatusCode.OK, status);
        ProtocolMessage expected = new(Committee.Epoch, new StorageConfirmation(blob.BlobId, BlobPersistence.Deletable(Ticket)));
        Assert.Equal(expected.ToBytes(), NodeShare.OpenReceipt(Key, receipt));
        Assert.Equal((Member.Weight, Committee.Epoch.Plus(2)), (Store.ListSlivers(blob.BlobId).Count, Store.FindEnd(blob.BlobId)));
    }

    [Fact]
    public async Task Nothing_is_stored_without_the_token_of_this_node_and_this_blob()
    {
        (VerifiedBlobMetadata blob, byte[][] entries) = Encode(seed: 2);
        BlsSecretKey otherNode = Network.Keys.Protocol(Committee.Members[1].Name);

        foreach (string token in new[] { "", NodeShare.Token(otherNode, blob.BlobId), NodeShare.Token(Key, default) })
            Assert.Equal(HttpStatusCode.Forbidden, (await PutAsync(blob, Join(entries), token)).Status);

        Assert.False(Store.ContainsMetadata(blob.BlobId));
    }

    [Fact]
    public async Task A_share_gets_no_receipt_if_a_column_is_wrong_or_missing_or_the_body_is_cut()
    {
        (VerifiedBlobMetadata blob, byte[][] entries) = Encode(seed: 3);
        byte[] wrong = Join(entries);
        wrong[^5] ^= 1;

        await AssertRefusedAsync(blob, wrong, "INVALID_SLIVER");
        await AssertRefusedAsync(blob, Join(entries)[..^1], "ends within a part");
        await AssertRefusedAsync(blob, [255, 255, 255, 255], "a part of the body must have");
        await AssertRefusedAsync(blob, [], "MISSING_SLIVERS");
        await AssertRefusedAsync(blob, Join(entries[..^1]), "MISSING_SLIVERS");
    }

    [Fact]
    public async Task A_full_blob_must_be_registered_first()
    {
        (VerifiedBlobMetadata blob, byte[][] entries) = Encode(seed: 4, EncodingType.RS2);

        await AssertRefusedAsync(blob, Join(entries), "NOT_REGISTERED");

        Assert.False(Store.ContainsMetadata(blob.BlobId));
    }

    [Fact]
    public async Task A_blob_that_somebody_else_has_registered_gets_no_receipt()
    {
        (VerifiedBlobMetadata blob, byte[][] entries) = Encode(seed: 5);
        TransactionBuilder commands = new TransactionBuilder().Add(new ReserveSpace(1 << 20, 1), out ObjectArgument space);
        commands.Add(new RegisterBlob(space, blob.BlobId, blob.Metadata.ComputeRoot(), 1000, (byte)blob.EncodingType, Deletable: true));
        await new TestPublisher(Network).SubmitAsync(commands);

        await AssertRefusedAsync(blob, Join(entries), "NOT_REGISTERED");
    }

    [Fact]
    public async Task Columns_that_are_due_for_deletion_in_this_epoch_get_no_receipt()
    {
        (VerifiedBlobMetadata blob, byte[][] entries) = Encode(seed: 6);
        await PutAsync(blob, Join(entries[..2]));

        // A node that was two epochs behind when the first columns arrived has recorded this end.
        await Store.SetEndAsync(blob.BlobId, Committee.Epoch, Test);

        await AssertRefusedAsync(blob, Join(entries), "MISSING_SLIVERS");
    }

    private static byte[] Join(params byte[][][] bundles) =>
        [.. from bundle in bundles
            let bytes = bundle.SelectMany(static entry => entry).ToArray()
            from value in BitConverter.GetBytes(bytes.Length).Concat(bytes)
            select value];

    /// <summary>Returns a blob's metadata, and the bundle entries of that and of the member's primary slivers.</summary>
    private (VerifiedBlobMetadata Blob, byte[][] Entries) Encode(int seed, EncodingType type = EncodingType.Balanced)
    {
        MemorySliverSink slivers = new(Committee.Parameters, 1000, type, pairs: null);
        BlobEncoder encoder = new(Committee.Parameters) { EncodingType = type };
        VerifiedBlobMetadata blob = encoder.Encode(new MemoryBlobSource(GatewayFixture.Bytes(seed, 1000)), slivers);
        IEnumerable<byte[]> columns =
            Committee.PairsOf(Member, blob.BlobId).Select(byte[] (pair) => [0, .. slivers[pair, Axis.Primary].ToBytes()]);
        return (blob, [SliverBundle.MetadataEntry(BcsFormat.ToBytes(blob.Metadata)), .. columns]);
    }

    private async Task AssertRefusedAsync(VerifiedBlobMetadata blob, byte[] body, string cause)
    {
        (HttpStatusCode status, byte[] answer) = await PutAsync(blob, body);
        Assert.Contains(cause, global::System.Text.Encoding.UTF8.GetString(answer), StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.BadRequest, status);
    }

    private async Task<(HttpStatusCode Status, byte[] Body)> PutAsync(VerifiedBlobMetadata blob, byte[] body, string? token = null)
    {
        using HttpClient http = new(Network.Services(0).GetRequiredService<IStorageNodeConnector>().HandlerFor(Member.Url), false);
        http.DefaultRequestHeaders.TryAddWithoutValidation("X-Walrus-Share-Token", token ?? NodeShare.Token(Key, blob.BlobId));
        Uri url = new(Member.Url, $"/v1/blobs/{blob.BlobId}/slivers/share?confirm={Ticket}&unregistered=true");
        using HttpResponseMessage response = await http.PutAsync(url, new ByteArrayContent(body), Test);
        return (response.StatusCode, await response.Content.ReadAsByteArrayAsync(Test));
    }
}
