using System.Net;
using System.Text.Json.Nodes;
using Walrus.Benchmarks.Features.Rig;

namespace Walrus.Benchmarks.Features;

internal static class HttpRows
{
    public static readonly Feature[] All =
    [
        new("http/blob", Sizes.Bytes, BlobAsync), new("http/quilt", Sizes.QuiltFiles, QuiltAsync),
        new("http/collection", Sizes.Files, CollectionAsync),
    ];

    private static async Task BlobAsync(Trial trial)
    {
        Deployment server = await trial.Bench.GetServerAsync();
        (Measurement put, Measurement get) = await trial.Bench.GetTransferAsync(trial.Size);
        foreach (string encoding in (string[])["full", "balanced", "compact"])
        {
            (byte[] content, string id) = (Inputs.Bytes(trial.Size), "");
            string query = encoding == "full" ? "" : $"encoding_type={encoding}";
            await trial.TimeAsync($"put, {encoding}", async () => id = await server.PutAsync(content, query), put);
            await trial.TimeAsync($"get, {encoding}", () => server.ReadAsync($"/v1/blobs/{id}", content), get);
            await trial.RepeatAsync($"get 100 bytes, {encoding}", start =>
                server.ReadAsync($"/v1/blobs/{id}/byte-range?start={start / 2}&length=100", content.AsMemory(start / 2, 100)));
        }

        (byte[] parts, string whole) = (Inputs.Bytes(trial.Size), "");
        await trial.TimeAsync("resumable upload, in parts of 1 MB", async () => whole = await UploadInPartsAsync(server, parts), put);
        byte[] twice = [.. parts, .. parts];
        await trial.TimeAsync("concatenate two", () => server.ReadAsync($"/v1alpha/blobs/concat?ids={whole},{whole}", twice), get + get);
    }

    private static async Task<string> UploadInPartsAsync(Deployment server, byte[] content)
    {
        using HttpRequestMessage begin = new(HttpMethod.Put, "/v1/blobs") { Headers = { { "Upload-Complete", "?0" } } };
        using HttpResponseMessage begun = await server.Http.SendAsync(begin);
        Uri upload = new(begin.RequestUri!, begun.EnsureSuccessStatusCode().Headers.Location!);
        for (int offset = 0; ; offset += 1_000_000)
        {
            int length = Math.Min(1_000_000, content.Length - offset);
            bool isLast = offset + length == content.Length;
            using HttpRequestMessage part = new(HttpMethod.Patch, upload)
            {
                Headers = { { "Upload-Offset", $"{offset}" }, { "Upload-Complete", isLast ? "?1" : "?0" } },
                Content = new ByteArrayContent(content, offset, length) { Headers = { ContentType = new("application/partial-upload") } },
            };
            if (isLast)
                return Deployment.IdOf(await server.SendAsync(part));
            (await server.Http.SendAsync(part)).EnsureSuccessStatusCode().Dispose();
        }
    }

    private static async Task QuiltAsync(Trial trial)
    {
        Deployment server = await trial.Bench.GetServerAsync();
        byte[][] files = [.. Enumerable.Range(0, trial.Size).Select(static _ => Inputs.Bytes(53_000))];
        (Measurement put, _) = await trial.Bench.GetTransferAsync(trial.Size * 53_000);
        using MultipartFormDataContent form = [];
        foreach ((int index, byte[] file) in files.Index())
            form.Add(new ByteArrayContent(file), $"file-{index}");

        JsonNode? stored = null;
        await trial.TimeAsync("put", async () =>
            stored = await server.SendAsync(new(HttpMethod.Put, "/v1/quilts") { Content = form }), put);
        string id = Deployment.IdOf(stored!["blobStoreResult"]);
        await trial.TimeAsync("list", async () =>
            Check.That((await server.GetAsync($"/v1/quilts/{id}/patches")).AsArray().Count == trial.Size));
        await trial.RepeatAsync("get a file", index => server.ReadAsync($"/v1/blobs/by-quilt-id/{id}/file-{index}", files[index]));
        await trial.TimeAsync("put each with batch=true", () => trial.ForEachAsync(index =>
            server.SendAsync(new(HttpMethod.Put, "/v1/blobs?batch=true") { Content = new ByteArrayContent(files[index]) })));
    }

    private static async Task CollectionAsync(Trial trial)
    {
        Deployment server = await trial.Bench.GetServerAsync();
        using WalrusClient walrus = server.CreateClient();
        string folder = trial.PathOf("site");
        Inputs.WriteFolder(folder, trial.Size);
        PublishedCollection published = await walrus.Collections.PublishAsync(folder);
        WalrusSite site = await walrus.Sites.CreateAsync(published.Id, trial.Name);

        await trial.TimeAsync("get every file", () => trial.ForEachAsync(index => ReadAsync($"/v1/collections/{published.Id}", index)));
        Measurement file = await trial.RepeatAsync("get a file", index => ReadAsync($"/v1/collections/{published.Id}", index));
        await trial.RepeatAsync("get a file of a site", index => ReadAsync($"/v1/sites/{site.Id}", index), file);
        await trial.RepeatAsync("get a missing file", async index =>
        {
            using HttpResponseMessage answer = await server.Http.GetAsync($"/v1/sites/{site.Id}/{Inputs.NameOf(index)}.missing");
            Check.That(answer.StatusCode == HttpStatusCode.NotFound);
        }, file);

        Task ReadAsync(string root, int index) =>
            server.ReadAsync($"{root}/{Inputs.NameOf(index)}", File.ReadAllBytes(Path.Combine(folder, Inputs.NameOf(index))));
    }
}
