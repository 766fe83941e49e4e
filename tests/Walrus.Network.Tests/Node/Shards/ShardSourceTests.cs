using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Signatures;
using Walrus.Network.Support.Node.Support;
using Walrus.Network.Tests.Node.Support;

namespace Walrus.Network.Tests.Node.Shards;

/// <summary>Tests that a shard is served only in response to a request that its owner has signed (HTTP API 7.8).</summary>
[Collection(NodeCollection.Name)]
public sealed class ShardSourceTests(NodeFixture fixture)
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    private BlsSecretKey Key => fixture.LocalOf(fixture.Member).ProtocolKey;

    private SyncShardRequest Good => new(fixture.Member.Shards[0], Axis.Primary, new BlobId(new byte[32]), 10, fixture.Committee.Epoch);

    [Fact]
    public async Task A_shard_owner_receives_the_slivers_of_blobs_from_earlier_epochs()
    {
        TestBlob fresh = fixture.NewBlob();
        await fixture.RegisterAsync(fresh);
        await fixture.UploadAsync(fresh, fixture.Member);
        StorageNodeClient node = fixture.Network.Services(0).GetRequiredService<StorageNodeClients>().For(fixture.Member.Url);
        List<(BlobId, byte[])> came = [];
        await node.SyncShardAsync(SignedMessage.Sign(Key, Good.Epoch, Good), Key.PublicKey, (sliver, _) =>
        {
            using (sliver)
                came.Add((sliver.Blob, sliver.Body.Memory.ToArray()));
            return ValueTask.CompletedTask;
        }, Test);
        (BlobId blob, byte[] bytes) = Assert.Single(came);
        Assert.Equal(fixture.Old.Id, blob);
        Assert.Equal(fixture.Old.SliverBytes(fixture.Parameters.PairOf(Good.Shard, blob), Axis.Primary), bytes);
    }

    [Fact]
    public async Task A_request_for_an_out_of_range_shard_is_unauthorized() =>
        (await QueryAsync(fixture.Member, Good with { Shard = new ShardIndex(10) }, Good.Epoch)).AssertRefused(403, "REQUEST_UNAUTHORIZED");

    [Fact]
    public async Task A_node_that_never_had_the_shard_returns_shard_not_assigned() =>
        (await QueryAsync(fixture.Stranger, Good, Good.Epoch)).AssertRefused(
            400, "FAILED_PRECONDITION", "SHARD_NOT_ASSIGNED",
            $"shard {Good.Shard} is not assigned to this node, and was not in the previous epoch");

    [Fact]
    public async Task A_message_whose_epoch_differs_from_its_request_is_rejected() =>
        (await QueryAsync(fixture.Member, Good, Good.Epoch.Plus(1))).AssertRefused(400, "MESSAGE_VERIFICATION_FAILED");

    [Fact]
    public async Task A_request_for_a_future_epoch_is_rejected() =>
        (await QueryAsync(fixture.Member, Good with { Epoch = Good.Epoch.Plus(1) }, Good.Epoch.Plus(1)))
            .AssertRefused(400, "INVALID_EPOCH");

    [Fact]
    public async Task A_signed_message_of_another_type_is_rejected()
    {
        byte[] body = BcsFormat.ToBytes(SignedMessage.Sign(Key, Good.Epoch, new InvalidBlobIdMessage(fixture.Old.Id)));
        (await PostAsync(fixture.Member, body, Header)).AssertRefused(400, "MESSAGE_VERIFICATION_FAILED");
    }

    [Fact]
    public async Task A_request_without_a_valid_key_or_signed_message_is_rejected()
    {
        byte[] body = BcsFormat.ToBytes(SignedMessage.Sign(Key, Good.Epoch, Good));
        (await PostAsync(fixture.Member, body, null))
            .AssertPlainText(401, "the Authorization header with the sender's public key is missing");
        (await PostAsync(fixture.Member, body, "Bearer x")).AssertPlainText(400, "the Authorization header is not a public key in base64");
        NodeAnswer malformed = await PostAsync(fixture.Member, body[..^1], Header);
        Assert.StartsWith("the body is not a signed message: ", malformed.Text, StringComparison.Ordinal);
        malformed.AssertPlainText(400, malformed.Text);
    }

    private string Header => Convert.ToBase64String(Key.PublicKey.Bytes.Span);

    private Task<NodeAnswer> QueryAsync(CommitteeMember asked, SyncShardRequest request, Epoch epoch) =>
        PostAsync(asked, BcsFormat.ToBytes(SignedMessage.Sign(Key, epoch, request)), Header);

    private async Task<NodeAnswer> PostAsync(CommitteeMember asked, byte[] body, string? authorization)
    {
        using NodeApi api = fixture.Api(asked);
        return await api.PostAsync("/v1/migrate/sync_shard", body, authorization);
    }
}
