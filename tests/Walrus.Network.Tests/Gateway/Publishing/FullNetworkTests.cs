using System.Net;
using Walrus.Client.Writing;
using Walrus.Gateway.Publishing;
using Walrus.Network.Support.Gateway;
using Walrus.Network.Support.Gateway.Publishing;

namespace Walrus.Network.Tests.Gateway.Publishing;

/// <summary>Tests that an upload fails as soon as it is certain that too many nodes are full.</summary>
[Collection(GatewayCollection.Name)]
public sealed class FullNetworkTests(GatewayFixture fixture)
{
    // Both timeouts are a day long, so the test hangs if an upload waits for either of them.
    private static readonly BlobUploaderOptions Endless = new() { RecoveryWait = TimeSpan.FromDays(1), Deadline = TimeSpan.FromDays(1) };

    [Fact]
    public async Task An_upload_fails_immediately_if_too_many_nodes_are_full()
    {
        TestPublisher publisher = new(
            fixture.Network,
            static request => Task.FromResult(IsSliverOfFirst(request, 4) ? WatchedConnector.Unwritable() : null),
            Endless);
        InsufficientConfirmationsException failure = await FailsAsync(publisher);
        Assert.Contains("takes no writes", failure.Message, StringComparison.Ordinal);
        Assert.True(failure.ConfirmedWeight <= 6);
    }

    [Fact]
    public async Task An_upload_succeeds_if_only_a_few_nodes_are_full()
    {
        TestPublisher publisher =
            new(fixture.Network, static request => Task.FromResult(IsSliverOfFirst(request, 3) ? WatchedConnector.Unwritable() : null));
        byte[] bytes = GatewayFixture.Bytes(32, 9_000);
        StoredBlob stored = new(
            Assert.IsType<PublishOutcome.NewlyCreated>(await publisher.StoreAsync(bytes)).Blob.BlobId, null, default);
        Assert.Equal(bytes, await fixture.Network.Client.ReadAsync(stored.BlobId));
    }

    [Fact, Scenario]
    public async Task An_upload_fails_before_the_deadline_if_nodes_keep_failing()
    {
        // The nodes always accept the metadata, so each attempt starts successfully and then fails in the same way.
        BlobUploaderOptions options = Endless with
        {
            RecoveryWait = TimeSpan.FromSeconds(1),
            FirstPause = TimeSpan.FromMilliseconds(10),
            LongestPause = TimeSpan.FromMilliseconds(50),
        };
        TestPublisher publisher = new(
            fixture.Network,
            static request =>
                Task.FromResult(IsSliverOfFirst(request, 4) ? new HttpResponseMessage(HttpStatusCode.ServiceUnavailable) : null),
            options);
        await FailsAsync(publisher);
    }

    private static Task<InsufficientConfirmationsException> FailsAsync(TestPublisher publisher) =>
        Assert.ThrowsAsync<InsufficientConfirmationsException>(
            () => publisher.StoreAsync(GatewayFixture.Bytes(31, 9_000)).WaitAsync(TimeSpan.FromMinutes(2)));

    private static bool IsSliverOfFirst(HttpRequestMessage request, int nodes) =>
        request.Method == HttpMethod.Put
        && request.RequestUri!.AbsolutePath.Contains("/slivers/", StringComparison.Ordinal)
        && Enumerable.Range(0, nodes).Any(node => request.RequestUri.Host == $"node-{node}.test");
}
