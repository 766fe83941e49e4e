using System.Text.Json.Nodes;
using Walrus.Benchmarks.Features.Rig;

namespace Walrus.Benchmarks.Features;

internal static class S3Rows
{
    public static readonly Feature[] All =
    [
        new("s3/object", Sizes.Bytes, ObjectAsync), new("s3/bucket", Sizes.Objects, BucketAsync),
        new("s3/versions", Sizes.Objects with { Unit = "versions of one key" }, VersionsAsync),
        new("s3/sessions", new(3, 130, "sessions"), SessionsAsync),
    ];

    private static async Task ObjectAsync(Trial trial)
    {
        (Measurement put, Measurement get) = await trial.Bench.GetTransferAsync(trial.Size);
        S3Bucket bucket = await S3Bucket.CreateAsync(await trial.Bench.GetServerAsync(), trial.Name);
        byte[] content = Inputs.Bytes(trial.Size);

        Measurement whole = await trial.TimeAsync("put", () => bucket.PutAsync("whole", content), put);
        await trial.TimeAsync("get", () => bucket.ReadAsync("whole", content), get);
        await trial.RepeatAsync("get 100 bytes", start => bucket.ReadAsync("whole", content, (start / 2)..(start / 2 + 100)));
        await trial.RepeatAsync("copy", _ => bucket.CopyAsync("whole", "copy"));
        await trial.TimeAsync("multipart upload", () => bucket.UploadInPartsAsync("parts", content, partBytes: 5_300_000), whole);
        await trial.TimeAsync("get it", () => bucket.ReadAsync("parts", content), get);
        await trial.TimeAsync("copy it", () => bucket.CopyAsync("parts", "copy"), get);
        await bucket.ReadAsync("copy", content);
    }

    private static async Task BucketAsync(Trial trial)
    {
        Deployment server = await trial.Bench.GetServerAsync();
        S3Bucket bucket = await S3Bucket.CreateAsync(server, trial.Name, undo: "7d");
        byte[][] files = [.. Enumerable.Range(0, trial.Size).Select(Inputs.SmallFile)];

        Measurement put = await trial.TimeAsync("put all", () => trial.ForEachAsync(i => bucket.PutAsync(Inputs.NameOf(i), files[i])));
        Measurement get = await trial.TimeAsync("get all", () => trial.ForEachAsync(i => bucket.ReadAsync(Inputs.NameOf(i), files[i])));
        await trial.TimeAsync("list all", async () => Check.That(await bucket.CountAsync() == trial.Size));
        await trial.RepeatAsync("list the two top folders", async _ =>
            Check.That((await bucket.CallAsync(HttpMethod.Get, "", "list-type=2&delimiter=/")).All("CommonPrefixes").Count() == 2));
        await trial.RepeatAsync("tag one", index => bucket.CallAsync(HttpMethod.Put, Inputs.NameOf(index), "tagging=",
            "<Tagging><TagSet><Tag><Key>color</Key><Value>gray</Value></Tag></TagSet></Tagging>"));
        await trial.RepeatAsync("status", _ => server.S3.GetStatusAsync());
        await trial.TimeAsync("`walrus s3 verify --read`", async () =>
            Check.That((int)(await RunAsync("verify", "--bucket", trial.Name, "--read", "--rate", "1GiB"))["keys"]! == trial.Size), get);

        string before = await S3Bucket.PassMomentAsync();
        await trial.TimeAsync("delete all, 1000 at a time", () =>
            bucket.DeleteAsync(Enumerable.Range(0, trial.Size).Select(Inputs.NameOf)), put);
        await trial.RepeatAsync("list the emptied bucket", async _ => Check.That(await bucket.CountAsync() == 0));
        await trial.TimeAsync("`walrus s3 rewind`", () => RunAsync("rewind", trial.Name, "--to", before, "--yes"), put);
        Check.That(await bucket.CountAsync() == trial.Size);

        Task<JsonNode> RunAsync(params string[] words) => server.RunAsync(["s3", .. words, "--data", server.Data]);
    }

    private static async Task VersionsAsync(Trial trial)
    {
        S3Bucket bucket = await S3Bucket.CreateAsync(await trial.Bench.GetServerAsync(), trial.Name, undo: "7d");
        byte[] content = Inputs.SmallFile(1);

        await trial.TimeAsync("put all", () => trial.ForEachAsync(_ => bucket.PutAsync("key", content)));
        await trial.TimeAsync("list all", async () => Check.That(await bucket.CountVersionsAsync() == trial.Size));
        await trial.RepeatAsync("get the newest", _ => bucket.ReadAsync("key", content));
        await trial.RepeatAsync("list the key", async _ => Check.That(await bucket.CountAsync() == 1));
        await trial.RepeatAsync("put one more", _ => bucket.PutAsync("key", content));
    }

    private static async Task SessionsAsync(Trial trial)
    {
        S3Bucket bucket = await S3Bucket.CreateAsync(await trial.Bench.GetServerAsync(), trial.Name);
        byte[] content = Inputs.SmallFile(1);
        var sessions = new S3Bucket[trial.Size];

        Measurement put = await trial.TimeAsync("put with a key", () => trial.ForEachAsync(i => bucket.PutAsync($"{i}/first", content)));
        Measurement get = await trial.TimeAsync("get with a key", () => trial.ForEachAsync(i => bucket.ReadAsync($"{i}/first", content)));
        await trial.TimeAsync("AssumeRole", () => trial.ForEachAsync(async i => sessions[i] = await bucket.AssumeRoleAsync($"{i}/")), get);
        await trial.TimeAsync("put with each session", () => trial.ForEachAsync(i => sessions[i].PutAsync($"{i}/save", content)), put);
        await trial.TimeAsync("get with each session", () => trial.ForEachAsync(i => sessions[i].ReadAsync($"{i}/save", content)), get);
    }
}
