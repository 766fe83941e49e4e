using Walrus.Benchmarks.Features.Rig;
using Walrus.Core.Identifiers;
using Walrus.Testing;

namespace Walrus.Benchmarks.Features;

/// <summary>Times <c>Walrus.Testing</c>, whose network runs in this process.</summary>
internal static class TestNetworkRows
{
    public static readonly Feature[] All =
    [
        new("testing/blobs", Sizes.Blobs, BlobsAsync), new("testing/bucket", Sizes.Objects with { Large = 230 }, BucketAsync),
        new("testing/clock", new(1, 7, "epochs"), ClockAsync),
    ];

    private static async Task BlobsAsync(Trial trial)
    {
        await using WalrusNetwork network = await StartAsync(trial);
        var ids = new BlobId[trial.Size];

        Measurement store = await trial.TimeAsync("store all", () =>
            trial.ForEachAsync(async index => ids[index] = (await network.Walrus.StoreAsync(Inputs.SmallFile(index))).BlobId));
        await trial.TimeAsync("assert that all are available", () => trial.ForEachAsync(i => network.AssertAvailableAsync(ids[i])), store);
        await trial.TimeAsync("assert that WAL is conserved", network.AssertConservedAsync, store);
        await trial.TimeAsync("an epoch, with its challenge", () => network.Clock.AdvanceEpochsAsync(1), store);
        Check.That((await network.GetChallengeAsync()).Failed.Count == 0);
        await trial.TimeAsync("stop and start a node", async () =>
        {
            await network.Nodes[3].StopAsync();
            await network.Nodes[3].StartAsync();
        }, store);
        await trial.TimeAsync("let all expire", () => network.Clock.AdvanceEpochsAsync(8), store);
        Check.That(await network.Walrus.FindAsync(ids[0]) is null);
    }

    private static async Task BucketAsync(Trial trial)
    {
        await using WalrusNetwork network = await StartAsync(trial);
        using HttpClient http = new(network.S3.CreateHandler());
        S3Bucket bucket = new(http, new Uri(network.S3.Url), "files", network.S3.AccessKey, network.S3.SecretKey);
        Inputs.WriteFolder(trial.PathOf("files"), trial.Size);

        Measurement add = await trial.TimeAsync("add a folder's files", () => network.S3.AddFilesAsync("files", trial.PathOf("files")));
        await trial.TimeAsync("advance until they are packed", () => network.Clock.AdvanceAsync(TimeSpan.FromMinutes(6)), add);
        await trial.TimeAsync("get all", () => trial.ForEachAsync(index =>
            bucket.ReadAsync(Inputs.NameOf(index), File.ReadAllBytes(trial.PathOf($"files/{Inputs.NameOf(index)}")))), add);
        await bucket.CallAsync(HttpMethod.Put, "", "lifecycle=", """
            <LifecycleConfiguration>
              <Rule><Status>Enabled</Status><Filter/><Expiration><Days>1</Days></Expiration></Rule>
            </LifecycleConfiguration>
            """);
        await trial.TimeAsync("let a lifecycle rule delete all", () => network.Clock.AdvanceAsync(TimeSpan.FromDays(2)), add);
        Check.That(await bucket.CountAsync() == 0);
    }

    private static async Task ClockAsync(Trial trial)
    {
        await using WalrusNetwork network = await StartAsync(trial);
        DateTimeOffset end = network.Clock.Read().Now.AddDays(trial.Size);
        await trial.TimeAsync("advance", () => network.Clock.AdvanceAsync(TimeSpan.FromDays(trial.Size)));
        Check.That(network.Clock.Read().Now >= end);
    }

    private static async Task<WalrusNetwork> StartAsync(Trial trial)
    {
        await trial.Bench.StopServerAsync();
        return await WalrusNetwork.StartAsync(new() { LikeProduction = true });
    }
}
