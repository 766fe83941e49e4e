using System.Text;
using System.Text.Json;
using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Parameters;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Transactions;
using Walrus.Network.Support.Server;

namespace Walrus.Scenario.Tests.Server.Sdk;

/// <summary>
/// Tests that the official packages <c>@mysten/walrus</c> and <c>@mysten/walrus-wasm</c> can store and read blobs on these nodes.
/// </summary>
[Needs(Tool.Node)]
public sealed class OfficialSdkTests(OfficialSdkTests.Gateway gateway) : IClassFixture<OfficialSdkTests.Gateway>
{
    [Theory]
    [InlineData("store")]
    [InlineData("relay")]
    public async Task A_blob_stored_by_the_sdk_is_certified_and_readable_by_the_sdk_and_the_gateway(string way)
    {
        byte[] bytes = Encoding.UTF8.GetBytes(string.Concat(Enumerable.Repeat($"{way} ", 5_000)));
        BlobId blob = await gateway.StoreAsync(await gateway.WriteAsync(way, bytes), bytes.Length, way);
        Assert.Equal(bytes, await new WalrusTestClient(gateway.Http).ReadAsync(blob));
        Assert.Equal(bytes, (await gateway.RunAsync("read", blob.ToString())).GetBytesFromBase64());
        Assert.Equal("deletable", (await gateway.RunAsync("status", blob.ToString())).GetProperty("type").GetString());
    }

    [Fact]
    public async Task Quilts_stored_by_the_sdk_are_readable_through_the_gateway()
    {
        string file = await gateway.WriteAsync("quilt", []);
        await gateway.RunAsync("pack", file, "a/ä.txt=first", "b=second");
        BlobId quilt = await gateway.StoreAsync(file, new FileInfo(file).Length, "relay");
        Assert.Equal(
            "first", await gateway.Http.GetStringAsync(new Uri($"/v1/blobs/by-quilt-id/{quilt}/a%2F%C3%A4.txt", UriKind.Relative)));
        using JsonDocument patches =
            JsonDocument.Parse(await gateway.Http.GetStringAsync(new Uri($"/v1/quilts/{quilt}/patches", UriKind.Relative)));
        Assert.Equal(
            ["a/ä.txt", "b"],
            patches.RootElement.EnumerateArray().Select(static patch => patch.GetProperty("tags").GetProperty("from").GetString()));
    }

    [Fact]
    public async Task Quilts_stored_by_the_gateway_are_readable_by_the_sdk()
    {
        // Use as many files as the quilt has columns, because this SDK version reads one column too few if a file spans several columns.
        using MultipartFormDataContent form = [];
        foreach (char name in "abcdef")
            form.Add(new StringContent(new string(name, 500)), $"{name}");
        form.Add(new StringContent("""[{"identifier":"b","tags":{"k":"v"}}]"""), "_metadata");
        using HttpResponseMessage answer = await gateway.Http.PutAsync(new Uri("/v1/quilts?epochs=5", UriKind.Relative), form);
        using JsonDocument stored = JsonDocument.Parse(await answer.Content.ReadAsStringAsync());
        string[] ids = [.. stored.RootElement.GetProperty("storedQuiltBlobs").EnumerateArray()
            .Select(static file => file.GetProperty("quiltPatchId").GetString()!)];
        JsonElement files = await gateway.RunAsync("files", ids);
        Assert.Equal(
            "abcdef".Select(static name => new string(name, 500)),
            files.EnumerateArray().Select(static file => file.GetProperty("text").GetString()));
        Assert.Equal("""{"name":"b","tags":{"k":"v"}""", files[1].GetRawText()[..28]);
    }

    /// <summary>A server, and an account that registers and certifies the blobs that the SDK stores.</summary>
    public sealed class Gateway : IAsyncLifetime
    {
        private const int Shards = 10;

        private readonly TemporaryFolder _data = new();
        private HostedServer _server = null!;
        private Ed25519Account _account = null!;

        internal HttpClient Http => _server.Gateway;

        public async ValueTask InitializeAsync()
        {
            _server = await HostedServer.StartAsync(ServerPorts.Find(), _data.Path, "--nodes", $"{Shards}", "--shards", $"{Shards}");
            _account = new KeyRing(Path.Combine(_data.Path, "keys"), seed: null).Account(NetworkFounder.DevelopmentAccount);
        }

        internal Task<JsonElement> RunAsync(string step, params string[] arguments) =>
            OfficialSdk.RunAsync(step, Http.BaseAddress!, arguments);

        /// <summary>Makes a file for the SDK to read.</summary>
        internal async Task<string> WriteAsync(string name, byte[] bytes)
        {
            string file = Path.Combine(_data.Path, name);
            await File.WriteAllBytesAsync(file, bytes);
            return file;
        }

        /// <summary>Registers a file, has the SDK store it, and certifies it with the SDK's certificate.</summary>
        internal async Task<BlobId> StoreAsync(string file, long length, string way)
        {
            JsonElement described = await RunAsync("describe", file);
            BlobId blob = BlobId.Parse(described.GetProperty("blobId").GetString()!);
            TransactionBuilder commands = new();
            commands.Add(new ReserveSpace((ulong)new RedStuffParameters(Shards).EncodedLength(length), 5), out ObjectArgument space);
            commands.Add(new RegisterBlob(
                space, blob, new Bytes32(Convert.FromHexString(described.GetProperty("rootHash").GetString()!)),
                (ulong)length, (byte)EncodingType.RS2, Deletable: true));
            AccountClient account = new(new LedgerClient(Http), _account);
            ObjectId registered = (await account.SubmitAsync(commands)).Created[^1];
            ConfirmationCertificate certificate =
                (await RunAsync(way, file, registered.ToString())).Deserialize<ConfirmationCertificate>()!;
            await account.SubmitAsync(new TransactionBuilder().Add(new CertifyBlob(registered, certificate.ForLedger(Shards))));
            return blob;
        }

        public async ValueTask DisposeAsync()
        {
            _account.Dispose();
            await _server.DisposeAsync();
            _data.Dispose();
        }
    }
}
