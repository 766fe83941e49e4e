using Walrus.Benchmarks.Features.Rig;

namespace Walrus.Benchmarks.Features;

/// <summary>Times the command. Each baseline includes a start of the command, which no input changes.</summary>
internal static class CommandRows
{
    public static readonly Feature[] All =
    [
        new("command/blob", Sizes.Bytes, BlobAsync), new("command/quilt", Sizes.QuiltFiles, QuiltAsync),
        new("command/folder", Sizes.Files, static trial => FolderAsync(trial)),
        new("command/private", Sizes.Files, static trial =>
            FolderAsync(trial, "--encryption-key-file", Inputs.WriteKey(trial.PathOf("key")))),
    ];

    public static Task<Measurement> MeasureStartAsync(Deployment server) =>
        FamilyMeter.MeasureAsync("start", () => server.RunAsync("balance"));

    private static async Task BlobAsync(Trial trial)
    {
        Deployment server = await trial.Bench.GetServerAsync();
        (Measurement put, Measurement get) = await trial.Bench.GetTransferAsync(trial.Size);
        (string file, string copy, string id) =
            (Inputs.WriteFile(trial.PathOf("in/file"), Inputs.Bytes(trial.Size)), trial.PathOf("copy"), "");
        Measurement start = await MeasureStartAsync(server), write = await LocalWork.CopyAsync(trial.PathOf("in"), trial.PathOf("plain"));
        string[] key = ["--encryption-key-file", Inputs.WriteKey(trial.PathOf("key"))];

        foreach ((string kind, string[] options) in ((string, string[])[])[(", encrypted", key), ("", [])])
        {
            await trial.TimeAsync($"`store`{kind}", async () =>
                id = Deployment.IdOf((await server.RunAsync(["store", file, .. options]))[0]!["blobStoreResult"]), start + put);
            await trial.TimeAsync($"`read`{kind}", () => server.RunAsync(["read", id, "--out", copy, .. options]), start + get + write);
            Check.SameFile(file, copy);
        }

        await trial.TimeFixedAsync("`read` 100 bytes", () =>
            server.RunAsync("read", id, "--offset", $"{trial.Size / 2}", "--length", "100"), start);
        await trial.TimeAsync("`blob-id`", async () =>
            Check.That((string?)(await server.RunAsync("blob-id", file))["blobId"] == id), start + put);
    }

    private static async Task QuiltAsync(Trial trial)
    {
        Deployment server = await trial.Bench.GetServerAsync();
        (string folder, string id) = (trial.PathOf("files"), "");
        for (int index = 0; index < trial.Size; index++)
            Inputs.WriteFile(Path.Combine(folder, $"file-{index}"), Inputs.Bytes(53_000));
        (Measurement put, Measurement get) = await trial.Bench.GetTransferAsync(trial.Size * 53_000);
        Measurement start = await MeasureStartAsync(server);

        await trial.TimeAsync("`store-quilt`", async () =>
            id = Deployment.IdOf((await server.RunAsync("store-quilt", "--paths", folder))["blobStoreResult"]), start + put);
        await trial.TimeAsync("`read-quilt`", () =>
            server.RunAsync("read-quilt", "--quilt-id", id, "--out", trial.PathOf("copy")), start + get);
        Check.SameFolder(folder, trial.PathOf("copy"));
    }

    private static async Task FolderAsync(Trial trial, params string[] key)
    {
        Deployment server = await trial.Bench.GetServerAsync();
        (string folder, string copy, string id) = (trial.PathOf("folder"), trial.PathOf("copy"), "");
        (Measurement put, Measurement get) = await trial.Bench.GetTransferAsync(Inputs.WriteFolder(folder, trial.Size));
        Measurement start = await MeasureStartAsync(server);
        Measurement hash = await LocalWork.HashAsync(folder), write = await LocalWork.CopyAsync(folder, trial.PathOf("plain"));

        await trial.TimeAsync("`publish`", () => PublishAsync(), start + hash + put);
        await trial.TimeAsync("`download`", () => server.RunAsync(["download", id, copy, .. key]), start + get + write);
        Inputs.ChangeOneFile(folder);
        await trial.TimeAsync("`publish` one change", () => PublishAsync("--allow-leftovers"), start + hash);
        await trial.TimeAsync("`download --update`", () => server.RunAsync(["download", id, copy, "--update", .. key]), start + hash);
        Check.SameFolder(folder, copy);
        await trial.TimeAsync("`collection verify`", () =>
            server.RunAsync(["collection", "verify", id, folder, .. key]), start + get + hash);
        if (key is not [])
            return;

        await trial.TimeAsync("`collection digest`", () => server.RunAsync("collection", "digest", folder), start + hash);
        await trial.TimeAsync("`collection files`", async () =>
            Check.That((await server.RunAsync("collection", "files", id)).AsArray().Count == trial.Size), start + hash);
        await trial.TimeAsync("`keep`", () => server.RunAsync("keep", id, "--for", "1y", "--yes"), start + get + put);

        async Task PublishAsync(params string[] options) =>
            id = (string)(await server.RunAsync(["publish", folder, .. options, .. key]))["collectionId"]!;
    }
}
