using System.Net;
using System.Text.Json;
using Microsoft.Extensions.Configuration;
using Walrus.Client.S3;
using Walrus.Hosting.Backups;
using Walrus.Network.Support.Server;
using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.Server.OldData;

/// <summary>
/// Tests that data written by earlier releases is still usable. The data includes objects (compact, merged and converted), undelivered
/// events, and a backup taken with <c>--hold</c>.
/// </summary>
[LinuxOnly]
public sealed class OldMoveTests
{
    private const int Disks = 4;
    private const string Large = "/compact/large", Converted = "/converted/large";

    private static readonly string[] MergedCompact = ["/compact/a", "/compact/b", "/compact/c"];
    private static readonly string[] MergedFull = ["/full/a", "/full/b", "/full/c"];
    private static readonly string[] All = [Large, Converted, "/converted/small", .. MergedCompact, .. MergedFull];
    private static readonly string[] DeletedAfterBackup = ["/compact/a", "/compact/b", "/full/a", "/full/b"];

    [Theory]
    [InlineData("v7")]
    [InlineData("v8")]
    [InlineData("v9")]
    [InlineData("v10")]
    public async Task Objects_are_readable_without_one_disk_and_waiting_events_are_delivered(string version)
    {
        using OldNetwork network = await UnpackAsync(version);
        using WebhookTarget target = await WebhookTarget.StartAsync();
        Directory.Delete(Path.Combine(network.Root, "disk-a"), recursive: true);
        await using HostedServer server = await HostedServer.StartAsync(ServerPorts.Find(), network.Data, Options(network, target));
        S3Probe s3 = new(network.Data);
        await AssertReadsAsync(s3, All.Except(DeletedAfterBackup));

        ReceivedEvent[] events = await target.WaitForAsync(3);
        Assert.Equal(["ObjectCreated:Put"], NamesOf("kept"));
        Assert.Equal(["ObjectCreated:Put", "ObjectRemoved:Delete"], NamesOf("removed"));
        await server.StopAsync();

        IEnumerable<string> NamesOf(string key) => from each in events where each.Key == key select each.Name;
    }

    [Theory]
    [InlineData("v7")]
    [InlineData("v8")]
    [InlineData("v9")]
    [InlineData("v10")]
    public async Task Objects_survive_further_moves_and_the_held_backup_restores_deleted_ones(string version)
    {
        using OldNetwork network = await UnpackAsync(version);
        using WebhookTarget target = await WebhookTarget.StartAsync();
        string[] arguments = [.. ServerProcessHandle.Arguments(ServerPorts.Find(), network.Data, Options(network, target))];
        await using (HostedServer upgraded = await HostedServer.StartAsync(arguments, environment: null))
        {
            S3Probe s3 = new(network.Data);
            await s3.CallAsync("PUT /_walrus/encodings/full?encoding=compact", expected: HttpStatusCode.NoContent);
            await AdvanceHoursAsync(upgraded.Gateway, 3);
            await AssertEncodingAsync(s3, "full", isCompact: true);
            await AssertReadsAsync(s3, All.Except(DeletedAfterBackup));
            Assert.True(Assert.Single((await GetStatusAsync(s3)).Holds!).RetainedBytes > 0);
            await upgraded.StopAsync();
        }

        using StringWriter output = new();
        BackupCommands commands = new(output, output, static () => new ConfigurationBuilder());
        Assert.True(await commands.InvokeAsync(["restore", network.Backup, "--replace", .. arguments]) == 0, output.ToString());

        await using HostedServer restored = await HostedServer.StartAsync(arguments, environment: null);
        await AssertReadsAsync(new S3Probe(network.Data), All);
        await restored.StopAsync();
    }

    internal static async Task RecordAsync(ReleasedPrograms release, string output)
    {
        using OldNetwork network = OldNetwork.Create(OldNetwork.Moved);
        using WebhookTarget target = await WebhookTarget.StartAsync(TargetMode.Refusing);
        OldDisks.Create(network, Disks);
        await using ServerProcessHandle server = await release.StartAsync(network, [.. OldNetwork.Founding, .. Options(network, target)]);
        S3Probe s3 = new(network.Data);
        await FillAsync(s3, server.Gateway);
        await AssertMovedAsync(s3);

        await release.BackUpAsync(network, "--hold", "10y");
        foreach (string path in DeletedAfterBackup)
            await s3.DeleteAsync(path);
        await AdvanceHoursAsync(server.Gateway, 2);

        await s3.CallAsync("PUT /events/kept", "kept");
        await s3.CallAsync("PUT /events/removed", "removed");
        await s3.DeleteAsync("/events/removed");
        Assert.Equal(3, Assert.Single((await GetStatusAsync(s3)).Webhooks!).Waiting);
        Assert.Equal(0, await server.TerminateAsync());
        await network.PackAsync(output);
    }

    private static async Task FillAsync(S3Probe s3, HttpClient gateway)
    {
        await s3.CallAsync("PUT /compact", headers: new() { [S3Extensions.EncodingHeader] = "compact" });
        await s3.CallAsync("PUT /converted");
        await s3.CallAsync("PUT /full");
        foreach (string path in All.Except([.. MergedCompact, .. MergedFull]))
            await s3.CallAsync($"PUT {path}", ContentOf(path));

        // Each round stores one file in each bucket, and waits until each file has its own blob. This creates small blobs to merge.
        foreach ((string compact, string full) in MergedCompact.Zip(MergedFull))
        {
            await s3.CallAsync($"PUT {compact}", ContentOf(compact));
            await s3.CallAsync($"PUT {full}", ContentOf(full));
            await OldBuckets.AdvanceAsync(gateway, seconds: 400);
        }

        Assert.Equal(MergedFull.Length, await CountBlobsAsync(s3, MergedFull));
        await AssertEncodingAsync(s3, "converted", isCompact: false);
        await s3.CallAsync("PUT /_walrus/encodings/converted?encoding=compact", expected: HttpStatusCode.NoContent);
        await AdvanceHoursAsync(gateway, 3);
    }

    private static async Task AssertMovedAsync(S3Probe s3)
    {
        Assert.Equal((1, 1), (await CountBlobsAsync(s3, MergedCompact), await CountBlobsAsync(s3, MergedFull)));
        await AssertEncodingAsync(s3, "compact", isCompact: true);
        await AssertEncodingAsync(s3, "converted", isCompact: true);
        await AssertEncodingAsync(s3, "full", isCompact: false);
    }

    private static async Task<OldNetwork> UnpackAsync(string version)
    {
        OldNetwork network = await OldNetwork.UnpackAsync(version, OldNetwork.Moved);
        await OldDisks.RelocateAsync(network, Disks);
        return network;
    }

    /// <summary>
    /// Returns the server options. The inline limit is low, so that even small objects get their own blobs. The test therefore needs no
    /// large objects, and the archive of test data stays small.
    /// </summary>
    private static string[] Options(OldNetwork network, WebhookTarget target) =>
    [
        .. OldBuckets.ServerOptions(), .. OldDisks.Options(network, Disks),
        "--s3-inline", "1KiB", "--s3-webhooks", $"hook={target.Url}", "--s3-buckets", "events+notify=hook",
    ];

    private static async Task AdvanceHoursAsync(HttpClient gateway, int hours)
    {
        for (int hour = 0; hour < hours; hour++)
            await OldBuckets.AdvanceAsync(gateway, seconds: 3600);
    }

    private static async Task AssertReadsAsync(S3Probe s3, IEnumerable<string> paths)
    {
        foreach (string path in paths)
            Assert.Equal(ContentOf(path), await s3.CallAsync($"GET {path}"));
    }

    private static async Task AssertEncodingAsync(S3Probe s3, string bucket, bool isCompact)
    {
        S3SpaceBody space = (await GetStatusAsync(s3)).Buckets.Single(found => found.Name == bucket).Space!;
        Assert.Equal((bucket, isCompact, !isCompact), (bucket, space.CompactBytes > 0, space.FullBytes > 0));
    }

    private static async Task<int> CountBlobsAsync(S3Probe s3, string[] paths)
    {
        HashSet<string> blobs = [];
        foreach (string path in paths)
            blobs.UnionWith(JsonSerializer.Deserialize(await s3.CallAsync($"GET {path}?walrus"), S3Json.Default.S3PlacementBody)!.BlobIds);
        return blobs.Count;
    }

    private static async Task<S3StatusBody> GetStatusAsync(S3Probe s3) =>
        JsonSerializer.Deserialize(await s3.CallAsync("GET /_walrus/status"), S3Json.Default.S3StatusBody)!;

    private static string ContentOf(string path) => string.Concat(Enumerable.Repeat(path, path is Large or Converted ? 1000 : 10));
}
