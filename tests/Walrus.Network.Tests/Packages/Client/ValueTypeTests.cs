using System.Net;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;
using Newtonsoft.Json;
using Walrus.Core.Identifiers;
using Walrus.Core.Quilts;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Transactions;
using JsonSerializer = System.Text.Json.JsonSerializer;

namespace Walrus.Network.Tests.Packages.Client;

/// <summary>Checks that the client's result types work with common serialization and binding libraries.</summary>
public sealed partial class ValueTypeTests
{
    private static readonly BlobId Id = BlobId.Parse("AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8");
    private static readonly WalrusBlob Blob = new(Id, ObjectId.Parse("0x2a"), 5, new Epoch(7));
    private static readonly QuiltPatchId Patch = new(Id, new QuiltColumns(new SliverIndex(1), new SliverIndex(2)));

    [Fact]
    public void Results_round_trip_through_JSON_with_reflection_and_source_generation()
    {
        WalrusQuilt quilt = new(Blob, new Dictionary<string, QuiltPatchId> { ["a"] = Patch });
        string json =
            $$$"""{"blob":{"blobId":"{{{Id}}}","objectId":"{{{Blob.ObjectId}}}","size":5,"endEpoch":7},"files":{"a":"{{{Patch}}}"}}""";

        foreach (JsonSerializerOptions options in new[] { JsonSerializerOptions.Web, Generated.Default.Options })
        {
            Assert.Equal(json, JsonSerializer.Serialize(quilt, options));
            WalrusQuilt copy = JsonSerializer.Deserialize<WalrusQuilt>(json, options)!;
            Assert.Equal((Blob, Patch), (copy.Blob, copy.Files["a"]));
        }
    }

    [Fact]
    public void Digests_and_network_ids_serialize_as_JSON_strings()
    {
        (TransactionDigest digest, NetworkId network) = (new(Id.Bytes), new(Id.Bytes));

        Assert.Equal($"[\"{digest}\",\"{network}\"]", JsonSerializer.Serialize(new object[] { digest, network }));
        Assert.Equal(digest, JsonSerializer.Deserialize<TransactionDigest>($"\"{digest}\""));
        Assert.Equal(network, JsonSerializer.Deserialize<NetworkId>($"\"{network}\""));
    }

    /// <summary>The Json.NET format must not change, because Orleans uses it for grain state, such as a node's lost shards.</summary>
    [Fact]
    public void Json_NET_round_trips_ids_and_preserves_the_stored_format_of_epochs()
    {
        const string Stored = """{"3":{"Value":7}}""";
        Dictionary<ShardIndex, Epoch> lostSince = new() { [new ShardIndex(3)] = new Epoch(7) };

        Assert.Equal(Blob, JsonConvert.DeserializeObject<WalrusBlob>(JsonConvert.SerializeObject(Blob)));
        Assert.Equal(Stored, JsonConvert.SerializeObject(lostSince));
        Assert.Equal(lostSince, JsonConvert.DeserializeObject<Dictionary<ShardIndex, Epoch>>(Stored));
    }

    [Fact]
    public void Result_types_bind_from_configuration()
    {
        using ConfigurationManager configuration =
            new() { ["BlobId"] = $"{Id}", ["ObjectId"] = "0x2a", ["Size"] = "5", ["EndEpoch"] = "7" };

        Assert.Equal(Blob, configuration.Get<WalrusBlob>());
        Assert.Throws<InvalidOperationException>(() => configuration.GetValue<BlobId>("Size"));
    }

    [Fact]
    public async Task Ids_and_epochs_bind_from_routes_and_query_strings()
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseTestServer();
        builder.Logging.ClearProviders();
        await using WebApplication app = builder.Build();
        app.MapGet("/{file}", static (QuiltPatchId file, ObjectId owned, Epoch end) => new WalrusBlob(file.Quilt, owned, 5, end));
        await app.StartAsync();
        using HttpClient http = app.GetTestClient();

        string answer = await http.GetStringAsync($"/{Patch}?owned=0x2a&end=7");

        Assert.Equal(Blob, JsonSerializer.Deserialize<WalrusBlob>(answer, JsonSerializerOptions.Web));
        Assert.Equal(HttpStatusCode.BadRequest, (await http.GetAsync($"/{Patch}?owned=0x2a&end=-1")).StatusCode);
    }

    [JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
    [JsonSerializable(typeof(WalrusQuilt))]
    private sealed partial class Generated : JsonSerializerContext;
}
