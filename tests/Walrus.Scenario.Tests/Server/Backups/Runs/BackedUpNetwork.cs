using System.Text.Json;
using Microsoft.Extensions.Configuration;
using Walrus.Client.S3;
using Walrus.Core.Identifiers;
using Walrus.Hosting.Backups;
using Walrus.Hosting.Backups.Runs;
using Walrus.Hosting.Backups.Targets;
using Walrus.Hosting.Options;
using Walrus.Support.Stores;

namespace Walrus.Scenario.Tests.Server.Backups.Runs;

/// <summary>A running network, a key and a target, with the commands that an operator would type.</summary>
internal sealed class BackedUpNetwork : IAsyncDisposable
{
    public const int Large = 300_000;

    private int _seed;

    public BackedUpNetwork() => Place = Network.PathOf("target");

    public BackupNetwork Network { get; } = new();

    /// <summary>The target's folder or URL.</summary>
    public string Place { get; set; }

    public string KeyFile => Network.PathOf("backup.key");

    /// <summary>The environment variables of the commands.</summary>
    public Dictionary<string, string?> Variables { get; } = [];

    public string[] Files => [.. Directory.GetFiles(Place, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)];

    public string[] BackupArguments => ["backup", "--to", Place, BackupKey.Option, KeyFile, "--data", Network.Data];

    public static async Task<CommandRun> InvokeAsync(Dictionary<string, string?> variables, params string[] arguments)
    {
        using StringWriter output = new(), error = new();
        BackupCommands commands = new(output, error, () => new ConfigurationBuilder().AddInMemoryCollection(variables));
        return new CommandRun(await commands.InvokeAsync(arguments), output.ToString(), error.ToString());
    }

    public static void AssertFails(CommandRun run, string cause)
    {
        Assert.True(run.Error.Contains(cause, StringComparison.Ordinal), run.Error + run.Out);
        Assert.Equal(1, run.ExitCode);
    }

    public static T Parse<T>(CommandRun run)
    {
        Assert.True(run.ExitCode == 0, run.Error + run.Out);
        return JsonSerializer.Deserialize<T>(run.Out, BackupArchive.Json)!;
    }

    public async Task StartAsync()
    {
        BackupKey.Generate(KeyFile);
        await Network.StartAsync();
        await Network.CreateBucketsAsync();
    }

    /// <summary>Stores an object that gets a blob of its own, and returns that blob.</summary>
    public async Task<BlobId> PutAsync(string key, string bucket = "private")
    {
        await Network.PutAsync($"/{bucket}/{key}", Bytes.Random(Interlocked.Increment(ref _seed), Large));
        S3PlacementBody placement = await Network.Management.GetPlacementAsync(bucket, key, CancellationToken.None);
        return BlobId.Parse(Assert.Single(placement.BlobIds));
    }

    public async Task<BlobId[]> PutManyAsync(string prefix, int count)
    {
        BlobId[] blobs = new BlobId[count];
        for (int key = 0; key < count; key++)
            blobs[key] = await PutAsync($"{prefix}{key}");
        return blobs;
    }

    /// <summary>Stores a blob at the gateway.</summary>
    public async Task<BlobId> StoreAsync(byte[] content, string encoding = "RS2")
    {
        using ByteArrayContent body = new(content);
        using HttpResponseMessage answer =
            await Network.Gateway.PutAsync(new Uri($"/v1/blobs?epochs=20&encoding_type={encoding}", UriKind.Relative), body);
        string text = await answer.Content.ReadAsStringAsync();
        Assert.True(answer.IsSuccessStatusCode, text);
        JsonElement created = JsonElement.Parse(text).GetProperty("newlyCreated");
        return BlobId.Parse(created.GetProperty("blobObject").GetProperty("blobId").GetString()!);
    }

    public Task<CommandRun> TryBackUpAsync(params string[] more) => InvokeAsync(Variables, [.. BackupArguments, .. more]);

    public async Task<RunResult> BackUpAsync(params string[] more) => Parse<RunResult>(await TryBackUpAsync(["--json", .. more]));

    /// <summary>Runs <c>list</c>, <c>verify</c> or <c>prune</c>.</summary>
    public Task<CommandRun> TryAsync(string command, params string[] more) =>
        InvokeAsync(Variables, ["backup", command, "--in", Place, BackupKey.Option, KeyFile, "--data", Network.Data, .. more]);

    public async Task<CheckResult> VerifyAsync() => Parse<CheckResult>(await TryAsync("verify", "--json"));

    public async Task<IEnumerable<long>> ListAsync() =>
        Parse<StoredBackup[]>(await TryAsync("list", "--json")).Select(static backup => backup.Number);

    public async Task<BackupTarget> OpenAsync() => await BackupTarget.OpenAsync(
        BackupTarget.Locate(Place, Variables.GetValueOrDefault, TimeProvider.System), BackupKey.Read(KeyFile), CancellationToken.None);

    /// <summary>Makes a backup through a store of the test's own. The target must exist.</summary>
    public async Task<RunResult> BackUpThroughAsync(ITargetStore store)
    {
        ServerOptions options = ServerOptions.From(
            new ConfigurationBuilder().AddInMemoryCollection([new(OptionTable.Data.Option.Key, Network.Data)]).Build());
        await using ProgressLog progress = new(TextWriter.Null, TimeProvider.System);
        await using HeldRun hold = await HeldRun.BeginAsync(
            Network.Management, store.Place, takesOver: true, TimeProvider.System, progress, CancellationToken.None);
        using BackupTarget target = await BackupTarget.OpenAsync(store, BackupKey.Read(KeyFile), CancellationToken.None);
        BackupRun run = new(options, Network.Management, hold, target, TimeProvider.System, progress);
        return await hold.GuardAsync(run.RunAsync, CancellationToken.None);
    }

    public async Task<byte[]> ReadBackAsync(BlobId blob)
    {
        using BackupTarget target = await OpenAsync();
        using Spool content = await target.ReadBlobAsync(blob, CancellationToken.None);
        byte[] bytes = new byte[content.Source.Length];
        content.Source.Read(0, bytes);
        return bytes;
    }

    public ValueTask DisposeAsync() => Network.DisposeAsync();
}
