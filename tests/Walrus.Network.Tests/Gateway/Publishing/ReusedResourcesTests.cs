using System.Net;
using System.Text.Json;
using Walrus.Client.Ledger;
using Walrus.Client.Writing;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Gateway.Publishing;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Transactions;
using Walrus.Network.Support.Gateway;
using Walrus.Network.Support.Gateway.Publishing;

namespace Walrus.Network.Tests.Gateway.Publishing;

/// <summary>Tests that an upload can reuse resources that the gateway has already paid for (HTTP API 5.1).</summary>
[Collection(GatewayCollection.Name)]
public sealed class ReusedResourcesTests(GatewayFixture fixture)
{
    // No other test stores a blob of this size, so other tests cannot reuse the reservations that these tests create.
    private const int Size = 77_777;

    private static readonly ulong Encoded = (ulong)new RedStuffParameters(10).EncodedLength(Size);

    [Fact]
    public async Task A_blob_whose_upload_failed_is_not_registered_and_paid_for_again()
    {
        byte[] bytes = await RegisterOnlyAsync(seed: 51, epochs: 5);
        TestPublisher publisher = new(fixture.Network);
        ulong balance = publisher.Balance;
        Walrus.Gateway.Publishing.PublishOutcome.NewlyCreated reused = Created(await publisher.StoreAsync(bytes, epochs: 5, reuse: true));
        Assert.IsType<ResourceOperation.ReuseRegistration>(reused.Operation);
        Assert.Equal((0ul, balance), (reused.Cost, publisher.Balance));
    }

    [Fact]
    public async Task A_registration_that_expires_too_early_is_certified_and_then_extended()
    {
        byte[] bytes = await RegisterOnlyAsync(seed: 56, epochs: 2);
        TestPublisher publisher = new(fixture.Network);
        ulong balance = publisher.Balance;
        Walrus.Gateway.Publishing.PublishOutcome.NewlyCreated extended = Created(await publisher.StoreAsync(bytes, epochs: 6, reuse: true));
        Assert.Equal(new ResourceOperation.ReuseAndExtend(Encoded, 4, WasCertified: false), extended.Operation);
        Assert.Equal(0, publisher.Registrations);
        AssertLasts(extended.Blob.Id, 6);
        Assert.Equal((PriceOf(4), balance - PriceOf(4)), (extended.Cost, publisher.Balance));
        Assert.Equal(bytes, await fixture.Network.Client.ReadAsync(extended.Blob.BlobId));
    }

    [Fact]
    public async Task A_certified_blob_that_expires_too_early_is_extended_without_an_upload()
    {
        byte[] bytes = GatewayFixture.Bytes(57, Size);
        JsonElement first = await PutAsync("epochs=3", bytes), blob = first.GetProperty("newlyCreated").GetProperty("blobObject");
        TestPublisher account = new(fixture.Network, static request => request.Method == HttpMethod.Get
            ? Task.FromResult<HttpResponseMessage?>(null)
            : throw new InvalidOperationException($"{request.RequestUri} has the data already."));
        ulong balance = account.Balance;
        JsonElement extended = (await PutAsync("epochs=5&reuse_resources=true", bytes)).GetProperty("newlyCreated");
        Assert.Equal(
            $"{{\"reuseAndExtend\":{{\"encodedLength\":{Encoded},\"epochsExtended\":2}}}}",
            extended.GetProperty("resourceOperation").GetRawText());
        Assert.Equal(blob.GetProperty("id").GetString(), extended.GetProperty("blobObject").GetProperty("id").GetString());
        AssertLasts(ObjectId.Parse(blob.GetProperty("id").GetString()!), 5);
        Assert.Equal((PriceOf(2), balance - PriceOf(2)), (extended.GetProperty("cost").GetUInt64(), account.Balance));
        Assert.IsType<ResourceOperation.ReuseAndExtend>(Created(await account.StoreAsync(bytes, epochs: 7, reuse: true)).Operation);
    }

    [Fact]
    public async Task A_certified_blob_with_enough_epochs_is_returned_at_no_cost()
    {
        byte[] bytes = GatewayFixture.Bytes(58, Size);
        JsonElement blob = (await PutAsync("epochs=5", bytes)).GetProperty("newlyCreated").GetProperty("blobObject");
        TestPublisher account = new(fixture.Network);
        ulong balance = account.Balance;
        JsonElement existing = (await PutAsync("epochs=4&reuse_resources=true", bytes)).GetProperty("alreadyCertified");
        Assert.Equal(blob.GetProperty("id").GetString(), existing.GetProperty("object").GetString());
        Assert.Equal(blob.GetProperty("storage").GetProperty("endEpoch").GetUInt32(), existing.GetProperty("endEpoch").GetUInt32());
        Assert.Equal(balance, account.Balance);
    }

    /// <summary>The client that stored the blob first still relies on its blob object.</summary>
    [Theory]
    [InlineData("share=true")]
    [InlineData($"send_object_to={Recipients.One}")]
    [InlineData("force=true")]
    [InlineData("permanent=true")]
    public async Task Another_clients_certified_blob_is_not_reused_with_incompatible_options(string query)
    {
        byte[] bytes = GatewayFixture.Bytes(59, 5_000);
        string? first = IdOf(await PutAsync("epochs=5", bytes));
        Assert.NotEqual(first, IdOf(await PutAsync($"epochs=5&reuse_resources=true&{query}", bytes)));

        static string? IdOf(JsonElement outcome) =>
            outcome.GetProperty("newlyCreated").GetProperty("blobObject").GetProperty("id").GetString();
    }

    [Fact]
    public async Task A_reused_blob_is_bound_to_the_second_clients_idempotency_key()
    {
        byte[] bytes = GatewayFixture.Bytes(60, 5_000);
        ObjectId first = Created(await new TestPublisher(fixture.Network).StoreAsync(bytes, epochs: 5)).Blob.Id;
        Assert.Equal(first, await StoreWithKeyAsync("second"));
        Assert.NotEqual(first, await StoreWithKeyAsync("third"));
        Assert.Equal(first, await StoreWithKeyAsync("second"));

        async Task<ObjectId> StoreWithKeyAsync(string key) => await new TestPublisher(fixture.Network)
            .StoreAsync(bytes, epochs: 5, reuse: true, key: key) switch
        {
            Walrus.Gateway.Publishing.PublishOutcome.NewlyCreated created => created.Blob.Id,
            Walrus.Gateway.Publishing.PublishOutcome.AlreadyCertified existing => existing.Object!.Value,
            { } other => throw new InvalidOperationException($"{other} is not expected."),
        };
    }

    [Fact]
    public async Task Freed_storage_with_a_matching_size_and_end_epoch_is_reused_once()
    {
        TestPublisher publisher = new(fixture.Network);
        LedgerBlob first = Created(await publisher.StoreAsync(GatewayFixture.Bytes(52, Size), epochs: 4)).Blob;
        TransactionEffects deleted = await publisher.SubmitAsync(new DeleteBlob(first.Id));
        publisher = new(fixture.Network);
        Assert.IsType<ResourceOperation.FromScratch>(
            Created(await publisher.StoreAsync(GatewayFixture.Bytes(53, Size), epochs: 3, reuse: true)).Operation);
        publisher = new(fixture.Network);
        Walrus.Gateway.Publishing.PublishOutcome.NewlyCreated second =
            Created(await publisher.StoreAsync(GatewayFixture.Bytes(54, Size), epochs: 4, reuse: true));
        Assert.IsType<ResourceOperation.ReuseStorage>(second.Operation);
        Assert.Equal(Assert.Single(deleted.Created), second.Blob.Storage.Id);
        publisher = new(fixture.Network);
        Assert.IsType<ResourceOperation.FromScratch>(
            Created(await publisher.StoreAsync(GatewayFixture.Bytes(55, Size), epochs: 4, reuse: true)).Operation);
    }

    /// <summary>Registers and pays for a blob, but makes every node reject the upload.</summary>
    private async Task<byte[]> RegisterOnlyAsync(int seed, uint epochs)
    {
        byte[] bytes = GatewayFixture.Bytes(seed, Size);
        TestPublisher failing = new(fixture.Network, static request => Task.FromResult<HttpResponseMessage?>(
            request.Method == HttpMethod.Put ? new HttpResponseMessage(HttpStatusCode.BadRequest) : null));
        await Assert.ThrowsAsync<InsufficientConfirmationsException>(() => failing.StoreAsync(bytes, epochs));
        return bytes;
    }

    private async Task<JsonElement> PutAsync(string query, byte[] bytes)
    {
        using HttpResponseMessage answer = await fixture.Socket.Http.PutAsync(
            new Uri($"/v1/blobs?{query}", UriKind.Relative), new ByteArrayContent(bytes), TestContext.Current.CancellationToken);
        string body = await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken);
        Assert.True(answer.IsSuccessStatusCode, body);
        return JsonElement.Parse(body);
    }

    private void AssertLasts(ObjectId id, uint epochs) => Assert.True(fixture.Network.Ledger.Read(machine =>
        machine.FindBlobObject(id) is { CertifiedEpoch: not null } found && found.End == machine.Epoch.Plus(epochs)));

    /// <summary>Returns the storage price for the epochs. It excludes the write fee, which is paid only once.</summary>
    private static ulong PriceOf(uint epochs) => (ulong)RedStuffParameters.StorageUnits((long)Encoded) * epochs * 100;

    private static Walrus.Gateway.Publishing.PublishOutcome.NewlyCreated Created(Walrus.Gateway.Publishing.PublishOutcome outcome) =>
        Assert.IsType<Walrus.Gateway.Publishing.PublishOutcome.NewlyCreated>(outcome);
}
