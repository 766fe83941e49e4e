using Microsoft.Extensions.DependencyInjection;
using Walrus.Network.Support.Cli.Support;
using Walrus.Network.Support.S3;
using Walrus.Runtime.Operations.Time;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Cli.S3;

/// <summary>A network whose clock moves only when it is told to, with the bucket <c>photos</c> and a week of undo.</summary>
internal sealed class UndoSite(WalrusNetwork network, TestBucket bucket) : IAsyncDisposable
{
    private readonly TemporaryFolder _data = new();

    public TestBucket Bucket => bucket;

    public DateTimeOffset Now => network.Services(0).GetRequiredService<NetworkClock>().GetUtcNow();

    public static async Task<UndoSite> StartAsync(bool isStrict = true)
    {
        WalrusNetwork network = await WalrusNetwork.StartAsync(
            new() { Nodes = 4, Shards = 10, LikeProduction = true, S3Settings = new() { HasStrictUndo = isStrict } });
        UndoSite site = new(network, await TestBucket.CreateAsync(network, "photos"));
        await network.WriteS3EnvironmentAsync(site._data.Path);
        await network.S3.SetUndoAsync("photos", TimeSpan.FromDays(7));
        await site.BeginSecondAsync();
        return site;
    }

    public Task PassAsync(TimeSpan time) => network.Clock.AdvanceAsync(time);

    /// <summary>Moves the clock to the very start of the next second, and returns that time.</summary>
    public async Task<DateTimeOffset> BeginSecondAsync()
    {
        await PassAsync(TimeSpan.FromTicks(TimeSpan.TicksPerSecond - Now.UtcTicks % TimeSpan.TicksPerSecond));
        return Now;
    }

    /// <summary>Runs <c>walrus s3</c> without a terminal.</summary>
    public Task<CliRun> RunAsync(params string[] arguments) => S3Run.OfAsync([.. arguments, "--data", _data.Path]);

    public Task<CliRun> AnswerAsync(string answer, params string[] arguments) =>
        S3Run.AnsweringAsync(answer, [.. arguments, "--data", _data.Path]);

    /// <summary>Runs a command that the product has printed in a real shell. It must succeed.</summary>
    public async Task PasteAsync(string command)
    {
        bool namesServer = command.Contains(" --data ", StringComparison.Ordinal);
        CliRun run = await S3Run.InShellAsync(_data.Path, namesServer ? command : $"{command} --data .");
        Assert.True(run.ExitCode == 0, $"{command}: {run}");
    }

    public async Task<string> PutAsync(string key, byte content) => (await bucket.PutAsync(key, [content])).Headers["x-amz-version-id"];

    public async Task<string[]> ListVersionsAsync() => (await bucket.GetAsync("?versions")).All("VersionId");

    public async ValueTask DisposeAsync()
    {
        await network.DisposeAsync();
        _data.Dispose();
    }
}
