using Walrus.Benchmarks.Features.Rig;
using Walrus.Core.Identifiers;

namespace Walrus.Benchmarks.Features;

internal static class DotNetRows
{
    public static readonly Feature[] All =
    [
        new("dotnet/blob", Sizes.Bytes, BlobAsync), new("dotnet/patch", Sizes.Bytes, PatchAsync),
        new("dotnet/folder", Sizes.Files, static trial => FolderAsync(trial, key: null)),
        new("dotnet/private", Sizes.Files, static trial => FolderAsync(trial, EncryptionKey.Generate())),
    ];

    private static async Task BlobAsync(Trial trial)
    {
        Deployment server = await trial.Bench.GetServerAsync();
        (Measurement put, Measurement get) = await trial.Bench.GetTransferAsync(trial.Size);
        (string, WalrusClientOptions)[] clients =
        [
            ("", new()), (", encrypted", new() { Encryption = EncryptionKey.Generate() }),
            (", trusting only the genesis", new() { TrustedGenesis = await server.Http.GetByteArrayAsync("/v1/ledger/genesis") }),
        ];
        foreach ((string kind, WalrusClientOptions options) in clients)
        {
            using WalrusClient walrus = server.CreateClient(options);
            (byte[] content, BlobId id) = (Inputs.Bytes(trial.Size), default);
            await trial.TimeAsync($"store{kind}", async () => id = (await walrus.StoreAsync(content)).BlobId, put);
            await trial.TimeAsync($"read and verify{kind}", async () => Check.Same(content, await walrus.ReadAllBytesAsync(id)), get);
            await trial.TimeAsync($"read as a stream{kind}", async () =>
                await Check.SameAsync(content, await walrus.OpenReadAsync(id)), get);
        }
    }

    private static async Task PatchAsync(Trial trial)
    {
        (Measurement put, Measurement get) = await trial.Bench.GetTransferAsync(trial.Size);
        using WalrusClient walrus = (await trial.Bench.GetServerAsync()).CreateClient();
        (string folder, string copy, BlobId id) = (trial.PathOf("build"), trial.PathOf("game"), default);
        string file = Inputs.WriteFile(Path.Combine(folder, "assets.pak"), Inputs.Bytes(trial.Size));
        Measurement hash = await LocalWork.HashAsync(folder), write = await LocalWork.CopyAsync(folder, trial.PathOf("plain"));

        await trial.TimeAsync("publish one file", async () => id = await PublishAsync(walrus, folder), hash + put);
        await trial.TimeAsync("download", () => DownloadAsync(walrus, id, copy, new()), get + write);
        Inputs.InsertBytes(file);
        await trial.TimeAsync("publish an insertion", async () => id = await PublishAsync(walrus, folder), hash);
        await trial.TimeAsync("download the update", () => DownloadAsync(walrus, id, copy, new() { Update = true }), hash + write);
        Check.SameFolder(folder, copy);
        await trial.TimeAsync("publish it again on another machine", () =>
            walrus.Collections.PublishAsync(folder, new() { Previous = id, AllowLeftovers = true }), get + hash);
    }

    private static async Task FolderAsync(Trial trial, EncryptionKey? key)
    {
        using WalrusClient walrus = (await trial.Bench.GetServerAsync()).CreateClient(new() { Encryption = key });
        (string folder, string copy, BlobId id) = (trial.PathOf("folder"), trial.PathOf("copy"), default);
        (Measurement put, Measurement get) = await trial.Bench.GetTransferAsync(Inputs.WriteFolder(folder, trial.Size));
        Measurement hash = await LocalWork.HashAsync(folder), write = await LocalWork.CopyAsync(folder, trial.PathOf("plain"));

        await trial.TimeAsync("publish", async () => id = await PublishAsync(walrus, folder), hash + put);
        await trial.TimeAsync("download", () => DownloadAsync(walrus, id, copy, new()), get + write);
        await trial.TimeAsync("list", async () => Check.That(await (await OpenAsync()).ListAsync().CountAsync() == trial.Size));
        await trial.RepeatAsync("open, and read one file", async index => Check.Same(
            File.ReadAllBytes(Path.Combine(folder, Inputs.NameOf(index))),
            await (await OpenAsync()).ReadAllBytesAsync(Inputs.NameOf(index))));
        await trial.TimeFixedAsync("download one subfolder", () =>
            DownloadAsync(walrus, id, trial.PathOf("part"), new() { Include = ["deep/0/0/**"] }));

        Inputs.ChangeOneFile(folder);
        await trial.TimeAsync("publish one change", async () => id = await PublishAsync(walrus, folder), hash);
        DownloadOptions mirror = new() { Update = true, Delete = true };
        await trial.TimeAsync("download the update", () => DownloadAsync(walrus, id, copy, mirror), hash);
        Check.SameFolder(folder, copy);
        Directory.Move(Path.Combine(copy, "wide"), Path.Combine(copy, "old"));
        await trial.TimeAsync("download after a folder has moved", () => DownloadAsync(walrus, id, copy, mirror), hash + write);
        Check.SameFolder(folder, copy);
        await trial.TimeAsync("extend", () => walrus.Collections.ExtendAsync(id, DateTimeOffset.UtcNow.AddDays(30)));
        await trial.TimeAsync("delete", async () => Check.That(await walrus.Collections.DeleteAsync(id) > 0));

        Task<WalrusCollection> OpenAsync() => walrus.Collections.OpenAsync(id);
    }

    private static async Task<BlobId> PublishAsync(WalrusClient walrus, string folder) =>
        (await walrus.Collections.PublishAsync(folder, new() { StateFile = $"{folder}.state", AllowLeftovers = true })).Id;

    private static async Task DownloadAsync(WalrusClient walrus, BlobId id, string folder, DownloadOptions options) =>
        Check.That((await (await walrus.Collections.OpenAsync(id)).DownloadAsync(folder, options)).FileCount > 0);
}
