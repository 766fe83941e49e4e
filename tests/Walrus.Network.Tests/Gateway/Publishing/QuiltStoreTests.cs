using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Network.Support.Gateway;
using Walrus.Network.Support.Gateway.Publishing;
using Walrus.Storage.Spooling;

namespace Walrus.Network.Tests.Gateway.Publishing;

/// <summary>Tests storing quilts (HTTP API 5.2). With ten shards, a quilt has seven columns, of which six are for files.</summary>
[Collection(GatewayCollection.Name)]
public sealed class QuiltStoreTests(GatewayFixture fixture)
{
    [Fact]
    public async Task The_response_lists_the_blob_and_every_file_in_order()
    {
        StoredQuilt quilt = await StoredQuilt.StoreAsync(
            fixture.Http, [("b", [1, 2]), ("a", []), ("c", [3])], query: "?epochs=2&permanent=true&quilt_version=V1");
        JsonElement blob = quilt.Answer.GetProperty("blobStoreResult").GetProperty("newlyCreated").GetProperty("blobObject");
        Assert.False(blob.GetProperty("deletable").GetBoolean());
        JsonElement[] files = [.. quilt.Answer.GetProperty("storedQuiltBlobs").EnumerateArray()];
        Assert.Equal(["a", "b", "c"], files.Select(static file => file.GetProperty("identifier").GetString()));
        Assert.All(files, static file => Assert.Equal(2, file.GetProperty("range").GetArrayLength()));
        Assert.All(quilt.Patches.Values, static id => Assert.Equal(50, id.Length));
        ObjectId id = ObjectId.Parse(blob.GetProperty("id").GetString()!);
        Assert.Equal("quilt", fixture.Network.Ledger.Read(machine => machine.FindBlobObject(id)!.Attributes!.Find("_walrusBlobType")));
        StoredQuilt again =
            await StoredQuilt.StoreAsync(fixture.Http, [("b", [1, 2]), ("a", []), ("c", [3])], query: "?epochs=2&permanent=true");
        Assert.True(again.Answer.GetProperty("blobStoreResult").TryGetProperty("alreadyCertified", out _));
        Assert.Equal(quilt.Patches, again.Patches);
    }

    [Fact]
    public async Task A_part_without_a_file_name_is_stored_as_a_file()
    {
        using MultipartFormDataContent form = new() { { new StringContent("hello"), "a.txt" } };
        using HttpResponseMessage answer = await PutAsync(form, "?epochs=5");
        using JsonDocument json = JsonDocument.Parse(await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken));
        string patch = json.RootElement.GetProperty("storedQuiltBlobs")[0].GetProperty("quiltPatchId").GetString()!;
        Assert.Equal(
            "hello",
            await fixture.Http.GetStringAsync(
                new Uri($"/v1/blobs/by-quilt-patch-id/{patch}", UriKind.Relative), TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task Metadata_entries_without_a_file_are_ignored()
    {
        StoredQuilt quilt =
            await StoredQuilt.StoreAsync(fixture.Http, [("a", [9])], """[{"identifier":"gone","tags":{"k":"v"}},{"identifier":"a"}]""");
        Assert.Equal(["a"], quilt.Patches.Keys);
    }

    public static TheoryData<string[], string?> Malformed => new()
    {
        { [], null },
        { ["a", "a"], null },
        { ["a "], null },
        { ["a\u0001"], null },
        { [""], null },
        { ["1", "2", "3", "4", "5", "6", "7"], null },
        { [new string('n', 70_000)], null },
        { ["a"], "{" },
        { ["a"], "{}" },
        { ["a"], """[{"tags":{}}]""" },
        { ["a"], """[{"identifier":"a","tags":[]}]""" },
        { ["a"], """[{"identifier":"a","tags":{"k":"\ud800"}}]""" },
        { ["a"], """[{"identifier":"a","tags":{"\ud800":"v"}}]""" },
        { ["a"], """[{"identifier":"a","tags":{"k":["\ud800"]}}]""" },
        { ["a"], """[{"identifier":"a","tags":{"k":"1","k":"2"}}]""" },
        { ["a"], """[{"identifier":"a"},{"identifier":"a"}]""" },
    };

    [Theory]
    [MemberData(nameof(Malformed))]
    public async Task An_invalid_form_returns_400_and_frees_its_spool_space(string[] names, string? metadata)
    {
        SpoolSpace spool = fixture.Network.Services(0).GetRequiredService<SpoolSpace>();
        // The spool may already contain unfinished uploads from other tests.
        (long, long) before = (spool.MemoryInUse, spool.DiskInUse);
        using HttpContent form = StoredQuilt.Form([.. names.Select(static name => (name, new byte[100]))], metadata);
        using HttpResponseMessage answer = await PutAsync(form);
        await GatewayCalls.AssertErrorAsync(answer, HttpStatusCode.BadRequest, "MALFORMED_REQUEST");
        Assert.Equal(before, (spool.MemoryInUse, spool.DiskInUse));
    }

    [Fact]
    public async Task Files_within_the_body_limit_but_too_large_for_a_quilt_return_400()
    {
        using HttpContent form = StoredQuilt.Form([("a", new byte[new RedStuffParameters(10).MaxBlobSize - 1000])]);
        using HttpResponseMessage answer = await PutAsync(form);
        await GatewayCalls.AssertErrorAsync(answer, HttpStatusCode.BadRequest, "MALFORMED_REQUEST");
    }

    [Theory]
    [InlineData("", HttpStatusCode.BadRequest, "text/plain")]
    [InlineData("text/plain", HttpStatusCode.BadRequest, "text/plain")]
    [InlineData("multipart/form-data", HttpStatusCode.BadRequest, "text/plain")]
    [InlineData("multipart/form-data; boundary=x", HttpStatusCode.BadRequest, "application/json")]
    public async Task A_body_that_is_not_a_valid_form_returns_400(string type, HttpStatusCode code, string answerType)
    {
        using ByteArrayContent body = new(Encoding.UTF8.GetBytes("--x\r\nContent-Disposition: form-data; name=\"a\"\r\n\r\ncut off"));
        if (type.Length > 0)
            body.Headers.ContentType = MediaTypeHeaderValue.Parse(type);
        using HttpResponseMessage answer = await PutAsync(body);
        Assert.Equal((code, answerType), (answer.StatusCode, answer.Content.Headers.ContentType?.MediaType));
    }

    [Theory]
    [InlineData("?permanent=true&deletable=true", "INVALID_BLOB_PERSISTENCE")]
    [InlineData("?epochs=99", "INVALID_EPOCHS")]
    public async Task Invalid_store_parameters_return_the_same_errors_as_for_blobs(string query, string reason)
    {
        using HttpContent form = StoredQuilt.Form([("a", [1])]);
        using HttpResponseMessage answer = await PutAsync(form, query);
        await GatewayCalls.AssertErrorAsync(answer, HttpStatusCode.BadRequest, reason);
    }

    private Task<HttpResponseMessage> PutAsync(HttpContent body, string query = "") =>
        fixture.Http.PutAsync(new Uri($"/v1/quilts{query}", UriKind.Relative), body, TestContext.Current.CancellationToken);
}
