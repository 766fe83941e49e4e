using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;

namespace Walrus.Network.Support.Gateway.Publishing;

/// <summary>A quilt that was stored through the gateway.</summary>
/// <param name="Id">The quilt's blob id.</param>
/// <param name="Patches">The patch ids by file name.</param>
/// <param name="Answer">The complete response.</param>
internal sealed record StoredQuilt(string Id, IReadOnlyDictionary<string, string> Patches, JsonElement Answer)
{
    public static async Task<StoredQuilt> StoreAsync(
        HttpClient http, (string Name, byte[] Contents)[] files, string? metadata = null, string query = "")
    {
        using HttpContent form = Form(files, metadata);
        using HttpResponseMessage answer =
            await http.PutAsync(new Uri($"/v1/quilts{query}", UriKind.Relative), form, TestContext.Current.CancellationToken);
        string body = await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken);
        Assert.True(answer.IsSuccessStatusCode, body);
        JsonElement json = JsonElement.Parse(body);
        JsonElement result = json.GetProperty("blobStoreResult");
        string id = result.TryGetProperty("newlyCreated", out JsonElement created)
            ? created.GetProperty("blobObject").GetProperty("blobId").GetString()!
            : result.GetProperty("alreadyCertified").GetProperty("blobId").GetString()!;
        Dictionary<string, string> patches = json.GetProperty("storedQuiltBlobs").EnumerateArray().ToDictionary(
            static patch => patch.GetProperty("identifier").GetString()!, static patch => patch.GetProperty("quiltPatchId").GetString()!);
        return new StoredQuilt(id, patches, json);
    }

    /// <summary>Builds a form as browsers and curl do: names are raw UTF-8, except that quotes are escaped.</summary>
    public static HttpContent Form((string Name, byte[] Contents)[] files, string? metadata = null)
    {
        const string Boundary = "------quilt";
        using MemoryStream body = new();
        IEnumerable<(string Name, byte[] Contents)> parts = metadata is null
            ? files
            : [.. files, ("_metadata", Encoding.UTF8.GetBytes(metadata))];
        foreach ((string name, byte[] contents) in parts)
        {
            body.Write(Encoding.UTF8.GetBytes(
                $"--{Boundary}\r\nContent-Disposition: form-data; name=\"{name.Replace("\"", "%22", StringComparison.Ordinal)}\"; "
                    + "filename=\"ignored\"\r\nContent-Type: text/plain\r\n\r\n"));
            body.Write(contents);
            body.Write("\r\n"u8);
        }

        body.Write(Encoding.UTF8.GetBytes($"--{Boundary}--\r\n"));
        ByteArrayContent content = new(body.ToArray());
        content.Headers.ContentType =
            new MediaTypeHeaderValue("multipart/form-data") { Parameters = { new NameValueHeaderValue("boundary", Boundary) } };
        return content;
    }
}
