using System.Net;
using System.Text.Json;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Objects;
using Walrus.Network.Support.Gateway;
using Walrus.Network.Support.Gateway.Publishing;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Gateway.Aggregating;

/// <summary>Tests that blobs that were never certified, or are no longer certified, return 404 on every route (HTTP API 4.2).</summary>
public sealed class LostBlobTests : IAsyncLifetime
{
    private WalrusNetwork _network = null!;
    private SocketGateway _gateway = null!;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _network = await WalrusNetwork.StartAsync(new() { Nodes = 10, Shards = 10, Seed = 12 });
        _gateway = await SocketGateway.StartAsync(_network);
    }

    public async ValueTask DisposeAsync()
    {
        await _gateway.DisposeAsync();
        await _network.DisposeAsync();
    }

    [Fact]
    public async Task An_uncertified_blob_returns_404()
    {
        TestPublisher failing = new(_network, static request => Task.FromResult<HttpResponseMessage?>(
            request.Method == HttpMethod.Put ? new HttpResponseMessage(HttpStatusCode.BadRequest) : null));
        await Assert.ThrowsAsync<Walrus.Client.Writing.InsufficientConfirmationsException>(
            () => failing.StoreAsync(GatewayFixture.Bytes(110, 500)));
        BlobObject registered = _network.Ledger.Read(
            machine => machine.OwnedObjects(failing.Account.Address).Select(machine.FindObject).OfType<BlobObject>().Single());
        await AssertLostAsync(registered.BlobId);
    }

    [Fact]
    public async Task A_deleted_blob_returns_404()
    {
        StoredBlob blob = await _network.Client.StoreAsync(GatewayFixture.Bytes(111, 500), epochs: 5);
        await new TestPublisher(_network).SubmitAsync(new DeleteBlob(blob.Object!.Value));
        await AssertLostAsync(blob.BlobId);
    }

    [Fact]
    public async Task An_expired_blob_returns_404()
    {
        StoredBlob blob = await _network.Client.StoreAsync(GatewayFixture.Bytes(112, 500), epochs: 1);
        await _network.Clock.AdvanceEpochsAsync(1, Test);
        await AssertLostAsync(blob.BlobId);
    }

    [Fact]
    public async Task An_invalid_blob_returns_404_and_cannot_be_stored_again()
    {
        byte[] bytes = GatewayFixture.Bytes(113, 500);
        StoredBlob blob = await _network.Client.StoreAsync(bytes, epochs: 5);
        await new TestPublisher(_network)
            .SubmitAsync(new InvalidateBlobId(TestCertificate.Of(_network, new InvalidBlobIdMessage(blob.BlobId))));
        await AssertLostAsync(blob.BlobId);
        using HttpResponseMessage answer =
            await _gateway.Http.PutAsync(new Uri("/v1/blobs?epochs=5", UriKind.Relative), new ByteArrayContent(bytes), Test);
        Assert.Equal(HttpStatusCode.InternalServerError, answer.StatusCode);
        using JsonDocument json = JsonDocument.Parse(await answer.Content.ReadAsStringAsync(Test));
        JsonElement invalid = json.RootElement.GetProperty("markedInvalid");
        Assert.Equal(blob.BlobId.ToString(), invalid.GetProperty("blobId").GetString());
        Assert.Equal(JsonValueKind.String, invalid.GetProperty("event").GetProperty("txDigest").ValueKind);
    }

    private async Task AssertLostAsync(BlobId blob)
    {
        foreach (string path in (string[])[$"/v1/blobs/{blob}", $"/v1/blobs/{blob}/byte-range?start=0&length=1",
            $"/v1alpha/blobs/{blob}/stream", $"/v1alpha/blobs/concat?ids={blob}", $"/v1/quilts/{blob}/patches"])
        {
            using HttpResponseMessage answer = await _gateway.Http.GetAsync(new Uri(path, UriKind.Relative), Test);
            await GatewayCalls.AssertErrorAsync(answer, HttpStatusCode.NotFound, "BLOB_NOT_FOUND");
        }
    }
}
