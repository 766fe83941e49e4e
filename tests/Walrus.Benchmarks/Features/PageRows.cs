using Walrus.Benchmarks.Features.Rig;
using Walrus.Core.Identifiers;

namespace Walrus.Benchmarks.Features;

/// <summary>Times what depends on the size of the ledger: the dashboard's pages, as the server renders them, and the listings.</summary>
internal static class PageRows
{
    public static readonly Feature[] All =
        [new("pages/ledger", Sizes.Blobs, LedgerAsync), new("pages/collection", Sizes.Files, CollectionAsync)];

    private static async Task LedgerAsync(Trial trial)
    {
        await trial.Bench.StopServerAsync();
        await using Deployment server = await Deployment.ServeAsync(trial.PathOf("server"), trial.Bench.OwnPort);
        using WalrusClient walrus = server.CreateClient();
        var blobs = new WalrusBlob[trial.Size];
        Measurement store = await trial.TimeAsync(".NET: store all", () => trial.ForEachAsync(async index =>
            blobs[index] = await walrus.StoreAsync(Inputs.SmallFile(index), new() { Name = $"file-{index}.bin" })));

        (string Page, string Text)[] pages =
        [
            ("", "Overview"), ("nodes", "node-3"), ("blobs", "Blobs"), ("ledger", "Ledger"), ("economy", "Economy"), ("epochs", "Epochs"),
            ("challenges", "Challenges"), ("incidents", "Incidents"), ("status", "Status"), ("search?q=file-2.bin", "Search"),
        ];
        foreach ((string page, string text) in pages)
            await trial.RepeatAsync($"/{page}", _ => OpenAsync(server, page, text));
        await trial.RepeatAsync("a blob's page", index => OpenAsync(server, $"blobs/{blobs[index].BlobId}", $"file-{index}.bin"));
        await trial.RepeatAsync("the account's page", _ => OpenAsync(server, $"ledger/accounts/{walrus.Account.Address}", "WAL"));
        await ListAsync(trial, server, walrus, blobs, store);
    }

    private static async Task ListAsync(Trial trial, Deployment server, WalrusClient walrus, WalrusBlob[] blobs, Measurement store)
    {
        Measurement start = await CommandRows.MeasureStartAsync(server);
        await trial.RepeatAsync("HTTP: status", _ => server.GetAsync("/v1/network/status"));
        await trial.RepeatAsync("HTTP: a proof", index => server.GetAsync($"/v1/ledger/proofs/blobs/{blobs[index].BlobId}"));
        await trial.RepeatAsync(".NET: list no collections", async _ => Check.That(!await walrus.Collections.ListAsync().AnyAsync()));
        await trial.RepeatAsync(".NET: list no sites", async _ => Check.That(!await walrus.Sites.ListAsync().AnyAsync()));
        await trial.RepeatAsync(".NET: list the stakes", _ => walrus.Account.ListStakesAsync());
        await trial.TimeAsync(".NET: watch all events", async () =>
            await walrus.WatchAsync().Where(static found => found.Kind == "BlobCertified").Take(trial.Size).CountAsync());
        Measurement list = await trial.TimeAsync(".NET: list the blobs", async () =>
            Check.That(await walrus.Account.ListBlobsAsync().CountAsync() == trial.Size));
        await trial.TimeAsync("`list-blobs`", async () =>
            Check.That((await server.RunAsync("list-blobs")).AsArray().Count == trial.Size), start + list);
        await trial.TimeAsync("`verify ledger`", () => server.RunAsync("verify", "ledger", server.Url.ToString()));
        await trial.TimeAsync("`delete` all", () =>
            server.RunAsync(["delete", "--yes", "--blob-ids", .. blobs.Select(static blob => $"{blob.BlobId}")]), start + store);
        Check.That(!await walrus.Account.ListBlobsAsync().AnyAsync());
    }

    private static async Task CollectionAsync(Trial trial)
    {
        Deployment server = await trial.Bench.GetServerAsync();
        using WalrusClient walrus = server.CreateClient();
        Inputs.WriteFolder(trial.PathOf("folder"), trial.Size);
        BlobId id = (await walrus.Collections.PublishAsync(trial.PathOf("folder"), new() { Name = trial.Name })).Id;

        await trial.RepeatAsync("/collections", _ => OpenAsync(server, "collections", "Collections"));
        await trial.RepeatAsync("its top folder", _ => OpenAsync(server, $"collections/{id}", "wide"));
        await trial.RepeatAsync("its wide folder", _ => OpenAsync(server, $"collections/{id}?path=wide/", "item-0.bin"));
    }

    private static async Task OpenAsync(Deployment server, string page, string text) => Check.That(
        (await server.Http.GetStringAsync(new Uri(server.Server.Dashboard, page))).Contains(text, StringComparison.Ordinal),
        $"/{page} shows {text}");
}
