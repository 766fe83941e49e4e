using System.Net;
using System.Text;
using System.Text.Json;
using Walrus.Client.Http;
using Walrus.Core.Identifiers;
using Walrus.Testing;

namespace Walrus.Network.Support.Gateway;

/// <summary>Helpers that send requests and check responses, shared by the tests of several gateway routes.</summary>
internal static class GatewayCalls
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public static async Task AssertErrorAsync(HttpResponseMessage answer, HttpStatusCode code, string reason)
    {
        string body = await answer.Content.ReadAsStringAsync(Test);
        Assert.True(code == answer.StatusCode, $"{answer.StatusCode}: {body}");
        Assert.Equal("application/json", answer.Content.Headers.ContentType?.MediaType);
        // Parse the error as a client would. Parsing fails if the envelope's status and code do not match.
        Assert.True(ErrorEnvelope.TryParse(Encoding.UTF8.GetBytes(body), (int)code, out ErrorEnvelope? error), body);
        Assert.Equal(reason, error.Reason);
    }

    public static async Task<(BlobId Blob, string Object)> StoreCompactAsync(WalrusNetwork network, byte[] bytes)
    {
        using ByteArrayContent content = new(bytes);
        using HttpResponseMessage response =
            await network.Gateway.PutAsync(new Uri("/v1/blobs?epochs=5&encoding_type=compact", UriKind.Relative), content, Test);
        using JsonDocument json = JsonDocument.Parse(await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync(Test));
        JsonElement created = json.RootElement.GetProperty("newlyCreated").GetProperty("blobObject");
        return (BlobId.Parse(created.GetProperty("blobId").GetString()!), created.GetProperty("id").GetString()!);
    }
}
