using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Ledger.Commands;
using Walrus.Network.Support.Node.Support;
using Walrus.Network.Tests.Node.Support;
using Walrus.Node.Pending;
using Walrus.Runtime.Contracts;
using Walrus.Storage.Slivers;

namespace Walrus.Network.Tests.Node.Pending;

/// <summary>
/// If buffering is enabled, uploads that precede their registration are buffered and stored once it arrives (HTTP API 7.2).
/// </summary>
[Collection(NodeCollection.Name)]
public sealed class PendingUploadsTests(NodeFixture fixture)
{
    private static readonly PendingUploadOptions Keeping = new() { Retention = TimeSpan.FromMinutes(1) };

    [Fact]
    public async Task A_buffered_upload_is_confirmed_once_the_blob_is_registered()
    {
        TestBlob blob = fixture.NewBlob();
        await using ServedNode node = await ServeAsync(Keeping);
        Assert.Equal((202, "\"metadata buffered pending registration\""), await PutMetadataAsync(node, blob));
        Assert.Equal((202, "\"metadata buffered pending registration\""), await PutMetadataAsync(node, blob));
        foreach ((string path, byte[] sliver) in SliversOf(blob))
        {
            NodeAnswer kept = await node.Api.PutAsync($"{path}?pending=true", sliver);
            Assert.Equal((202, "\"sliver buffered pending registration\""), (kept.Code, kept.Data));
            Assert.Equal("\"buffered\"", (await node.Api.GetAsync($"{path}/status")).Data);
            (await node.Api.GetAsync(path)).AssertRefused(404, "SLIVER_NOT_FOUND");
        }

        Assert.Equal("\"buffered\"", await MetadataStatusAsync(node, blob));
        Task<NodeAnswer> confirmed = node.Api.GetAsync($"/v1/blobs/{blob.Id}/confirmation/permanent?wait_for_registration=true");
        await fixture.RegisterAsync(blob);
        Assert.Equal(200, (await confirmed).Code);
        Assert.Equal("\"stored\"", await MetadataStatusAsync(node, blob));
        foreach ((string path, byte[] sliver) in SliversOf(blob))
            Assert.Equal(sliver, (await node.Api.GetAsync(path)).Body);
    }

    [Fact]
    public async Task A_confirmation_succeeds_if_the_registration_arrives_during_the_request()
    {
        TestBlob blob = fixture.NewBlob();
        TaskCompletionSource answered = new();
        INodeGrain real = fixture.NodeOf(fixture.Member).Services.GetRequiredService<IGrainFactory>()
            .GetGrain<INodeGrain>(fixture.Member.Name);
        IGrainFactory grains = FixedResponse.Create<IGrainFactory>(() => FixedResponse.Create<INodeGrain>(RegisterAndConfirmAsync));
        await using ServedNode node = await ServedNode.StartAsync(fixture.NodeOf(fixture.Member), pending: Keeping, grains: grains);
        Assert.Equal(202, (await PutMetadataAsync(node, blob)).Code);
        foreach ((string path, byte[] sliver) in SliversOf(blob))
            Assert.Equal(202, (await node.Api.PutAsync($"{path}?pending=true", sliver)).Code);

        node.Store.Before = _ => answered.Task;
        Assert.Equal(200, (await node.Api.GetAsync($"/v1/blobs/{blob.Id}/confirmation/permanent")).Code);

        async Task<ConfirmationReply> RegisterAndConfirmAsync()
        {
            if (!answered.Task.IsCompleted)
                await fixture.RegisterAsync(blob);
            ConfirmationReply reply = await real.ConfirmAsync(blob.Id, deletableObject: null);
            answered.TrySetResult();
            return reply;
        }
    }

    [Fact]
    public async Task A_buffered_upload_is_stored_on_registration_without_another_request()
    {
        TestBlob blob = fixture.NewBlob();
        await using ServedNode node = await ServeAsync(Keeping);
        Assert.Equal(202, (await PutMetadataAsync(node, blob)).Code);
        await fixture.RegisterAsync(blob);
        // A status request does not trigger the write.
        await Until("the metadata is stored", async () => await MetadataStatusAsync(node, blob) == "\"stored\"");
    }

    [Fact]
    public async Task A_buffered_upload_is_discarded_if_it_is_not_registered_in_time()
    {
        FakeTimeProvider time = new();
        TestBlob blob = fixture.NewBlob();
        await using ServedNode node = await ServeAsync(Keeping with { Blobs = 1 }, time);
        Assert.Equal(202, (await PutMetadataAsync(node, blob)).Code);
        time.Advance(Keeping.Retention - TimeSpan.FromSeconds(1));
        Assert.Equal("\"buffered\"", await MetadataStatusAsync(node, blob));
        time.Advance(TimeSpan.FromSeconds(1));
        await Until("the metadata is dropped", async () => await MetadataStatusAsync(node, blob) == "\"nonexistent\"");
        Assert.Equal(202, (await PutMetadataAsync(node, fixture.NewBlob())).Code);
    }

    [Fact]
    public async Task Uploads_are_not_buffered_by_default()
    {
        TestBlob blob = fixture.NewBlob();
        using NodeApi api = fixture.Api(fixture.Member);
        foreach ((string path, byte[] body) in SliversOf(blob).Prepend((NodeApi.Metadata(blob.Id), blob.MetadataBytes)))
            (await api.PutAsync($"{path}?pending=true", body))
                .AssertRefused(400, "FAILED_PRECONDITION", "NOT_REGISTERED", $"blob {blob.Id} is not registered");
    }

    [Fact]
    public async Task Buffer_limits_are_enforced_and_space_is_freed_on_registration()
    {
        TestBlob first = fixture.NewBlob(), second = fixture.NewBlob();
        await using ServedNode few = await ServeAsync(Keeping with { Blobs = 1, Slivers = 1 });
        Assert.Equal(202, (await PutMetadataAsync(few, first)).Code);
        (await few.Api.PutAsync($"{NodeApi.Metadata(second.Id)}?pending=true", second.MetadataBytes)).AssertRefused(400, "CACHE_SATURATED");
        (string Path, byte[] Body)[] slivers = [.. SliversOf(first)];
        Assert.Equal(202, (await few.Api.PutAsync($"{slivers[0].Path}?pending=true", slivers[0].Body)).Code);
        (await few.Api.PutAsync($"{slivers[1].Path}?pending=true", slivers[1].Body)).AssertRefused(400, "CACHE_SATURATED");
        await fixture.RegisterAsync(first);
        Assert.Equal(201, (await few.Api.PutAsync($"{slivers[1].Path}?pending=true", slivers[1].Body)).Code);
        Assert.Equal(202, (await PutMetadataAsync(few, second)).Code);

        await using ServedNode small = await ServeAsync(Keeping with { Bytes = second.MetadataBytes.Length });
        Assert.Equal(202, (await PutMetadataAsync(small, second)).Code);
        (string path, byte[] body) = SliversOf(second).First();
        (await small.Api.PutAsync($"{path}?pending=true", body)).AssertRefused(400, "CACHE_SATURATED");
    }

    [Fact]
    public async Task Invalid_uploads_are_not_buffered()
    {
        TestBlob blob = fixture.NewBlob(), other = fixture.NewBlob(), closed = fixture.NewBlob();
        await using ServedNode node = await ServeAsync(Keeping);
        (string path, byte[] sliver) = SliversOf(blob).First();
        (await node.Api.PutAsync($"{path}?pending=true", sliver)).AssertRefused(
            400, "FAILED_PRECONDITION", "METADATA_NOT_FOUND", $"the metadata of blob {blob.Id} must be stored before its slivers");
        (await node.Api.PutAsync($"{NodeApi.Metadata(blob.Id)}?pending=true", other.MetadataBytes)).AssertRefused(400, "INVALID_METADATA");
        Assert.Equal(202, (await PutMetadataAsync(node, blob)).Code);
        (await node.Api.PutAsync($"{path}?pending=true", [.. sliver, 0])).AssertRefused(400, "INVALID_SLIVER");
        SliverPairIndex theirs = fixture.PairOf(fixture.Stranger, blob);
        (await node.Api.PutAsync($"{NodeApi.Sliver(blob.Id, theirs, Axis.Primary)}?pending=true", blob.SliverBytes(theirs, Axis.Primary)))
            .AssertRefused(400, "SHARD_NOT_ASSIGNED");
        await fixture.RegisterAsync(closed);
        await fixture.Network.Holder.SubmitAsync(new InvalidateBlobId(fixture.Certify(new InvalidBlobIdMessage(closed.Id))));
        (await node.Api.PutAsync($"{NodeApi.Metadata(closed.Id)}?pending=true", closed.MetadataBytes)).AssertRefused(400, "INVALID_BLOB");
    }

    [Fact]
    public async Task A_failure_to_store_a_buffered_upload_is_returned_and_logged()
    {
        TestBlob blob = fixture.NewBlob();
        await using ServedNode node = await ServeAsync(Keeping);
        Assert.Equal(202, (await PutMetadataAsync(node, blob)).Code);
        TaskCompletionSource asked = new();
        node.Store.Before = async _ =>
        {
            await asked.Task;
            throw new StoreUnwritableException("a folder", "the disk is full");
        };
        await fixture.RegisterAsync(blob);
        Task<NodeAnswer> again = node.Api.PutAsync(NodeApi.Metadata(blob.Id), blob.MetadataBytes);
        asked.SetResult();
        (await again)
            .AssertRefused(503, "UNAVAILABLE", "UNAVAILABLE", "the node's store takes no writes", """{"cause":"STORE_UNWRITABLE"}""");
        string expected = $"Warning: The buffered upload of blob {blob.Id} could not be stored.";
        await Until("the failure is logged", () => node.Log.Any(line => line.StartsWith(expected, StringComparison.Ordinal)));
    }

    private Task<ServedNode> ServeAsync(PendingUploadOptions pending, TimeProvider? time = null) =>
        ServedNode.StartAsync(fixture.NodeOf(fixture.Member), time: time, pending: pending);

    private static async Task<(int Code, string Data)> PutMetadataAsync(ServedNode node, TestBlob blob)
    {
        NodeAnswer answer = await node.Api.PutAsync($"{NodeApi.Metadata(blob.Id)}?pending=true", blob.MetadataBytes);
        return (answer.Code, answer.Data);
    }

    private static async Task<string> MetadataStatusAsync(ServedNode node, TestBlob blob) =>
        (await node.Api.GetAsync($"{NodeApi.Metadata(blob.Id)}/status")).Data;

    /// <summary>Returns the slivers of the node's shards, with their request paths.</summary>
    private IEnumerable<(string Path, byte[] Body)> SliversOf(TestBlob blob) =>
        from pair in fixture.Committee.PairsOf(fixture.Member, blob.Id)
        from axis in Enum.GetValues<Axis>()
        select (NodeApi.Sliver(blob.Id, pair, axis), blob.SliverBytes(pair, axis));

    /// <summary>A stub for an interface that handles every call with the same callback.</summary>
    public class FixedResponse : DispatchProxy
    {
        private Func<object> _answer = null!;

        internal static T Create<T>(Func<object> answer) where T : class
        {
            T proxy = Create<T, FixedResponse>();
            ((FixedResponse)(object)proxy)._answer = answer;
            return proxy;
        }

        protected override object Invoke(MethodInfo? targetMethod, object?[]? args) => _answer();
    }
}
