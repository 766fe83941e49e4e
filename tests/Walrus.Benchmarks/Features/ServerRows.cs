using System.Text.Json.Nodes;
using Walrus.Benchmarks.Features.Rig;
using Walrus.Benchmarks.Network;

namespace Walrus.Benchmarks.Features;

/// <summary>Times what an operator does to a whole server. Each trial has a server of its own.</summary>
internal static class ServerRows
{
    private static readonly Sizes Contents = new(1, 13, "times a blob of 330 KB and ten objects");

    public static readonly Feature[] All =
    [
        new("server/backup", Contents, BackupAsync), new("server/disks", Contents, DisksAsync),
        new("server/prune", Sizes.Blobs, PruneAsync),
    ];

    private static async Task BackupAsync(Trial trial)
    {
        await trial.Bench.StopServerAsync();
        await using Deployment server = await Deployment.ServeAsync(trial.PathOf("server"), trial.Bench.OwnPort);
        (Measurement put, Func<Task> readAll) = await FillAsync(trial, server);
        Measurement get = await trial.TimeAsync("read all", readAll), start = server.Start;
        string target = Directory.CreateDirectory(trial.PathOf("target")).FullName;
        string[] key = ["--encryption-key-file", Inputs.WriteKey(trial.PathOf("key"))], data = server.Options;

        await trial.TimeAsync("`backup --to`", () => BackUpAsync("--init"), start + get);
        await trial.TimeAsync("`backup --to --keep`, without changes", async () =>
            Check.That((int)(await BackUpAsync("--keep", "30d"))["copiedBlobs"]! <= 1), start);
        await trial.TimeAsync("`backup verify`", () => server.RunAsync(["backup", "verify", "--in", target, .. key]), start + get);
        await trial.TimeAsync("`backup FILE`", () => server.RunAsync(["backup", trial.PathOf("archive.zip"), .. data]), start);
        await server.Server.StopAsync();
        await trial.TimeAsync("`restore FILE`", () =>
            server.RunAsync(["restore", trial.PathOf("archive.zip"), "--replace", "--discard-newer", .. data]), start);

        Directory.Delete(server.Folder, recursive: true);
        string disks = string.Join(',', Deployment.CreateDisks(server.Folder, 4));
        await trial.TimeAsync("`restore --from`", () =>
            server.RunAsync(["restore", "--from", target, "--take-over", .. key, .. data, "--disks", disks]), start + put);
        await server.RestartAsync(ServerUnderTest.Serve);
        await readAll();

        Task<JsonNode> BackUpAsync(params string[] options) => server.RunAsync(["backup", "--to", target, .. options, .. key, .. data]);
    }

    private static async Task DisksAsync(Trial trial)
    {
        await trial.Bench.StopServerAsync();
        string[] disks = Deployment.CreateDisks(trial.PathOf("server"), 5);
        await using Deployment server =
            await Deployment.StartAsync(trial.PathOf("server"), trial.Bench.OwnPort, [ServerUnderTest.Serve, .. disks[..2]]);
        (Measurement put, Func<Task> readAll) = await FillAsync(trial, server);

        await trial.TimeAsync("grow from two disks to four", () => MoveToAsync(disks[..4]), server.Start + put);
        await trial.TimeAsync("replace a working disk", () => MoveToAsync(disks[1..]), server.Start + put);
        await readAll();

        async Task MoveToAsync(string[] listed)
        {
            await server.RestartAsync([ServerUnderTest.Serve, .. listed]);
            await Check.EventuallyAsync(async () => (await server.GetProcessAsync())["disks"]!.AsArray()
                .All(disk => disk!["nodes"]!.AsArray().Count == (listed.Contains((string?)disk["folder"]) ? 1 : 0)));
        }
    }

    /// <summary>A pruning waits for days, so this server has the development clock.</summary>
    private static async Task PruneAsync(Trial trial)
    {
        await trial.Bench.StopServerAsync();
        string[] options = ["--dev", "true", "--epoch", "3d", "--journal-size"];
        await using Deployment server = await Deployment.StartAsync(trial.PathOf("server"), trial.Bench.OwnPort, [.. options, "unlimited"]);
        byte[] content = Inputs.SmallFile(1);
        string kept = await server.PutAsync(content, "epochs=20");
        await trial.ForEachAsync(index => server.PutAsync(Inputs.SmallFile(index), "epochs=20"));
        await trial.TimeAsync("three epochs", () =>
            server.SendAsync(new(HttpMethod.Post, "/dev/v1/clock/advance") { Content = JsonContent.Create(new { epochs = 3 }) }));

        // The job runs once a minute, and only then counts the days that have passed.
        int steps = await CountStepsAsync();
        await Check.EventuallyAsync(async () => await CountStepsAsync() > steps);
        await trial.TimeAsync("restart with a limit, until the journal is pruned", async () =>
        {
            await server.RestartAsync([.. options, "16KiB"]);
            await Check.EventuallyAsync(async () => (long?)(await server.GetProcessAsync())["journal"]?["firstBlock"] > 1);
        }, server.Start);
        await server.ReadAsync($"/v1/blobs/{kept}", content);

        async Task<int> CountStepsAsync() => (int)(await server.GetProcessAsync())["jobs"]!.AsArray()
            .Single(static job => (string?)job!["name"] == "journal_pruning")!["steps"]!;
    }

    /// <summary>Stores blobs and objects. Returns the cost, and a call that reads and checks them all.</summary>
    private static async Task<(Measurement Put, Func<Task> ReadAll)> FillAsync(Trial trial, Deployment server)
    {
        await S3Bucket.CreateAsync(server, "files");
        byte[][] blobs = [.. Enumerable.Range(0, trial.Size).Select(static _ => Inputs.Bytes(330_000))];
        byte[][] files = [.. Enumerable.Range(0, 10 * trial.Size).Select(Inputs.SmallFile)];
        string[] ids = new string[trial.Size];
        Measurement put = await trial.TimeAsync("store all", () => ForAllAsync(
            async index => ids[index] = await server.PutAsync(blobs[index]),
            (bucket, index) => bucket.PutAsync(Inputs.NameOf(index), files[index])));
        return (put, () => ForAllAsync(
            index => server.ReadAsync($"/v1/blobs/{ids[index]}", blobs[index]),
            (bucket, index) => bucket.ReadAsync(Inputs.NameOf(index), files[index])));

        Task ForAllAsync(Func<int, Task> forBlob, Func<S3Bucket, int, Task> forObject)
        {
            var bucket = S3Bucket.Open(server, "files");
            return trial.ForEachAsync(async index =>
            {
                await forBlob(index);
                foreach (int file in Enumerable.Range(10 * index, 10))
                    await forObject(bucket, file);
            });
        }
    }
}
