using System.Net;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Health;
using Walrus.Client.Json;
using Walrus.Client.S3;
using Walrus.Core.Identifiers;
using Walrus.Hosting.Recovery.Copies;
using Walrus.Network.Support.Server;
using Walrus.S3.Content;
using Walrus.S3.Model;
using Walrus.Scenario.Tests.Server.Disks;
using Walrus.Scenario.Tests.Server.Recovery;
using Walrus.Storage.Devices;
using static Walrus.Scenario.Tests.Server.OldData.OldServer;

namespace Walrus.Scenario.Tests.Server.OldData;

/// <summary>
/// Tests a server of an earlier <c>walrus serve</c> that was killed while only its commit log had the last writes. Its bucket is balanced
/// and has undo.
/// </summary>
[LinuxOnly]
public sealed class OldCommitLogTests
{
    private const string Bucket = "photos", MomentFile = "moment.txt";
    private const string Large = "/photos/large", Replaced = "/photos/replaced", Deleted = "/photos/deleted", Last = "/photos/last";

    // Balanced blobs need more shards than the other recorded networks have.
    private const int Shards = 31;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("v9")]
    [InlineData("v10")]
    public async Task A_killed_server_starts_with_its_objects_and_incidents(string version)
    {
        using OldNetwork network = await OldNetwork.UnpackAsync(version, OldNetwork.Interrupted);
        SimulatedDisks disks = PlugInDisks(network);
        await RelocateAsync(network, disks);

        await using HostedServer server = await ServeAsync(network, disks);

        await AssertServesAndRewindsAsync(network, server);
        await Until("the recorded crash and the last one are listed", async () => await CountCrashesAsync(server.Gateway) == 2);
        await server.StopAsync();
    }

    [Theory]
    [InlineData("v9", 0)]
    [InlineData("v9", 2)]
    [InlineData("v10", 0)]
    [InlineData("v10", 2)]
    public async Task A_killed_server_is_rebuilt_from_its_commit_log(string version, int lostDisks)
    {
        using OldNetwork network = await OldNetwork.UnpackAsync(version, OldNetwork.Interrupted);
        Assert.True(await HasOnlyLoggedNamesAsync(network));
        Directory.Delete(network.Data, recursive: true);
        SimulatedDisks disks = PlugInDisks(network);
        foreach (SimulatedDisk disk in disks.All.Take(lostDisks))
            Erase(disk);

        await RestoreAsync(network, disks);
        await using HostedServer server = await ServeAsync(network, disks);

        await AssertServesAndRewindsAsync(network, server);
        await server.StopAsync();
    }

    [Theory]
    [InlineData("v9", false)]
    [InlineData("v9", true)]
    [InlineData("v10", false)]
    [InlineData("v10", true)]
    public async Task The_disks_still_rebuild_the_server_after_a_first_start_that_was_killed(string version, bool movesMarks)
    {
        using OldNetwork network = await OldNetwork.UnpackAsync(version, OldNetwork.Interrupted);
        SimulatedDisks disks = PlugInDisks(network);
        await RelocateAsync(network, disks);
        RecoveryHardware hardware = new(disks);
        if (!movesMarks)
            hardware.FailWrites(static path => path.Contains("/mark-", StringComparison.Ordinal));

        await using (HostedServer first = await HostedServer.ServeAsync(new(Disks: [], Options(network, ServerPorts.Find())), hardware))
        {
            if (movesMarks)
                await WaitForRecoveryAsync(first.Gateway);
            else
                await Until("no mark could be written", () => hardware.Faults >= DiskCount);
            Array.ForEach([.. disks.All], static disk => disk.Failing = DiskCalls.Writes);
        }

        Array.ForEach([.. disks.All], static disk => disk.Failing = DiskCalls.None);
        Assert.Equal(!movesMarks, await HasOnlyLoggedNamesAsync(network));
        Directory.Delete(network.Data, recursive: true);
        await RestoreAsync(network, disks);
        await using HostedServer server = await ServeAsync(network, disks);

        await AssertServesAndRewindsAsync(network, server);
        await server.StopAsync();
    }

    internal static Task RecordAsync(ReleasedPrograms release, string output) => OldServer.RecordAsync(
        OldNetwork.Interrupted, output, async network =>
        {
            await using (ServerProcessHandle first = await StartReleaseAsync(release, network, Shards))
            {
                await FillAsync(network);
                await Until("the incidents are saved", () => File.Exists(Path.Combine(network.Data, "incidents.json")));
                await first.KillAsync();
            }

            await using ServerProcessHandle server = await StartReleaseAsync(release, network, Shards);
            await Until("the crash is an incident", async () => await CountCrashesAsync(server.Gateway) == 1);
            await WaitForRecoveryAsync(server.Gateway);
            S3Probe root = new(network.Data);
            await root.CallAsync($"PUT {Replaced}", "second");
            await root.DeleteAsync(Deleted);
            await root.CallAsync($"PUT {Last}", ContentOf(Last));
            await server.KillAsync();
            Assert.True(await HasOnlyLoggedNamesAsync(network), "A copy reached its mark before the kill. Record again.");
        });

    private static async Task FillAsync(OldNetwork network)
    {
        using S3Users users = new(network.Data);
        await users.Management.CreateBucketAsync(Bucket, isPublic: false, Test, "balanced", UndoPeriod.Max);
        S3Probe root = new(network.Data);
        foreach (string path in (string[])[Large, Replaced, Deleted])
            await root.CallAsync($"PUT {path}", ContentOf(path));
        await root.CallAsync("POST /_walrus/snapshot");
        await File.WriteAllTextAsync(Path.Combine(network.Root, MomentFile), JsonSerializer.Serialize(DateTimeOffset.UtcNow), Test);
    }

    private static async Task AssertServesAndRewindsAsync(OldNetwork network, HostedServer server)
    {
        using S3Users users = new(network.Data);
        await users.VerifyAsync();
        S3Probe root = new(network.Data);
        Assert.Equal(ContentOf(Last), await root.CallAsync($"GET {Last}"));
        Assert.Equal("second", await root.CallAsync($"GET {Replaced}"));
        await root.CallAsync($"GET {Deleted}", expected: HttpStatusCode.NotFound);
        BlobId large = BlobId.Parse(Assert.Single((await users.Management.GetPlacementAsync(Bucket, "large", Test)).BlobIds));
        Assert.Equal(BucketEncoding.Balanced, server.Services.GetRequiredService<BlobAccount>().EncodingOf(large));

        var moment = JsonSerializer.Deserialize<DateTimeOffset>(await File.ReadAllTextAsync(Path.Combine(network.Root, MomentFile), Test));
        S3RewindBody rewind = await users.Management.BeginRewindAsync(Bucket, new S3RewindOrder(To: moment), Test);
        await users.Management.ApplyRewindAsync(Bucket, rewind, Test);

        foreach (string path in (string[])[Large, Replaced, Deleted])
            Assert.Equal(ContentOf(path), await root.CallAsync($"GET {path}"));
        await root.CallAsync($"GET {Last}", expected: HttpStatusCode.NotFound);
    }

    /// <summary>Returns whether every disk has changes to the names in its commit log, beyond its mark.</summary>
    private static async Task<bool> HasOnlyLoggedNamesAsync(OldNetwork network)
    {
        foreach (string disk in OldDisks.ListFolders(network, DiskCount))
        {
            string folder = Path.GetDirectoryName(Directory.GetFiles(disk, "mark-?", SearchOption.AllDirectories)[0])!;
            StoredCopy? copy = await StoredCopy.OpenAsync(new LocalDevice(folder), Assert.Fail, Test);
            if (copy!.Mark.Names?.End == copy.FileMark.Names?.End)
                return false;
        }

        return true;
    }

    private static async Task<int> CountCrashesAsync(HttpClient gateway)
    {
        JsonElement history = JsonElement.Parse(await gateway.GetStringAsync("/v1/network/history", Test));
        IncidentBody[] incidents = ApiJson.Read<HistoryBody>(history).Incidents;
        return incidents.Where(static incident => incident.Problem == Problems.ServerCrashed.Name).Sum(static crash => crash.Count);
    }

    private static string ContentOf(string path) => string.Concat(Enumerable.Repeat(path, path is Large or Last ? 30_000 : 10));
}
