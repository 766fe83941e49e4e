using Walrus.Benchmarks.Features.Rig;
using Walrus.Support;

namespace Walrus.Benchmarks.Features;

/// <summary>Times the TypeScript client, with a process of Node.js for each call. Each baseline includes such a start.</summary>
internal static class TypeScriptRows
{
    private const string Script = "clients/typescript/test/benchmark/call.ts";

    public static readonly Feature[] All =
    [
        new("typescript/blob", Sizes.Bytes with { Large = 3_700_000 }, BlobAsync),
        new("typescript/folder", Sizes.Files with { Large = 700 }, FolderAsync),
    ];

    private static async Task BlobAsync(Trial trial)
    {
        Deployment server = await trial.Bench.GetServerAsync();
        (Measurement put, Measurement get) = await trial.Bench.GetTransferAsync(trial.Size);
        Measurement start = await MeasureStartAsync(server);
        (string file, string id) = (Inputs.WriteFile(trial.PathOf("file"), Inputs.Bytes(trial.Size)), "");

        foreach ((string kind, string encoding, string key) in ((string, string, string)[])
        [
            ("full", "full", ""), ("balanced", "balanced", ""),
            ("balanced and encrypted", "balanced", Inputs.WriteKey(trial.PathOf("key"))),
        ])
        {
            await trial.TimeAsync($"store, {kind}", async () => id = await CallAsync(server, key, "store", file, encoding), start + put);
            await trial.TimeAsync($"read, {kind}", () => CallAsync(server, key, "read", file, id), start + get);
            await trial.TimeFixedAsync($"read 100 bytes, {kind}", () => CallAsync(server, key, "readRange", file, id), start);
        }
    }

    private static async Task FolderAsync(Trial trial)
    {
        Deployment server = await trial.Bench.GetServerAsync();
        (string folder, string id) = (trial.PathOf("folder"), "");
        (Measurement put, _) = await trial.Bench.GetTransferAsync(Inputs.WriteFolder(folder, trial.Size));
        (Measurement start, Measurement hash) = (await MeasureStartAsync(server), await LocalWork.HashAsync(folder));

        foreach ((string kind, string key) in ((string, string)[])[("", ""), (", private", Inputs.WriteKey(trial.PathOf("key")))])
        {
            await trial.TimeAsync($"publish{kind}", async () =>
                id = await CallAsync(server, key, "publish", folder, ""), start + hash + put);
            Inputs.ChangeOneFile(folder);
            await trial.TimeAsync($"publish one change{kind}", async () =>
                id = await CallAsync(server, key, "publish", folder, id), start + hash);
            await trial.TimeAsync($"list{kind}", async () =>
                Check.That(await CallAsync(server, key, "list", folder, id) == $"{trial.Size}"), start + hash);
            await trial.TimeFixedAsync($"read three files{kind}", () => CallAsync(server, key, "readFiles", folder, id), start);
        }
    }

    private static Task<Measurement> MeasureStartAsync(Deployment server) =>
        FamilyMeter.MeasureAsync("start", () => CallAsync(server, "", "balance", "", ""));

    private static Task<string> CallAsync(Deployment server, string key, string call, string path, string argument) =>
        server.RunProgramAsync("node", [Repository.Find(Script), call, path, argument, key]);
}
