using System.Net;
using Walrus.Hosting.Recovery.Copies;
using Walrus.Network.Support.Server;
using Walrus.Scenario.Tests.Server.Disks;
using Walrus.Scenario.Tests.Server.Recovery;
using Walrus.Storage.Commits;
using Walrus.Storage.Devices;
using static Walrus.Scenario.Tests.Server.OldData.OldServer;

namespace Walrus.Scenario.Tests.Server.OldData;

/// <summary>
/// Tests a server of an earlier <c>walrus serve</c> that was killed after its commit log had begun to overwrite a segment. Behind its last
/// write, that segment still has records of an object's earlier content.
/// </summary>
[LinuxOnly]
public sealed class OldSegmentTests
{
    private const string Rewritten = "/photos/rewritten", Last = "/photos/last", Deleted = "/photos/deleted";

    // Both sizes go to a segment. The last write is the shorter one, so that it leaves remains.
    private const int RewrittenBytes = 120_000, LastBytes = 70_000;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("v10")]
    public async Task A_killed_server_starts_with_the_writes_in_its_reused_segments(string version)
    {
        using OldNetwork network = await OldNetwork.UnpackAsync(version, OldNetwork.Reused);
        SimulatedDisks disks = PlugInDisks(network);
        await RelocateAsync(network, disks);

        await using HostedServer server = await ServeAsync(network, disks);

        await AssertServesAsync(network);
        await WaitForRecoveryAsync(server.Gateway);
        await server.StopAsync();
    }

    [Theory]
    [InlineData("v10", 0)]
    [InlineData("v10", 2)]
    public async Task A_killed_server_is_rebuilt_from_its_reused_segments(string version, int lostDisks)
    {
        using OldNetwork network = await OldNetwork.UnpackAsync(version, OldNetwork.Reused);
        Assert.True(await EndsInReusedSegmentsAsync(network));
        Directory.Delete(network.Data, recursive: true);
        SimulatedDisks disks = PlugInDisks(network);
        foreach (SimulatedDisk disk in disks.All.Take(lostDisks))
            Erase(disk);

        await RestoreAsync(network, disks);
        await using HostedServer server = await ServeAsync(network, disks);

        await AssertServesAsync(network);
        await server.StopAsync();
    }

    internal static Task RecordAsync(ReleasedPrograms release, string output) => OldServer.RecordAsync(
        OldNetwork.Reused, output, async network =>
        {
            await using ServerProcessHandle server = await StartReleaseAsync(release, network);
            S3Probe root = new(network.Data);
            await root.CallAsync("PUT /photos");
            await root.CallAsync($"PUT {Deleted}", "deleted");
            await WaitForRecoveryAsync(server.Gateway);
            await root.CallAsync($"PUT {Rewritten}", new string('a', RewrittenBytes));
            await root.CallAsync($"PUT {Rewritten}", new string('b', RewrittenBytes));
            await root.DeleteAsync(Deleted);
            await Until("every mark lists a segment", () => AllCopiesAsync(network, static copy => copy.FileMark.Names?.Segments is [_]));

            // A snapshot starts a new log of the names, which frees the segment of the old one.
            await root.CallAsync("POST /_walrus/snapshot");
            await Until("no mark lists a segment", () => AllCopiesAsync(network, static copy => copy.FileMark.Names?.Segments is null));
            await root.CallAsync($"PUT {Last}", new string('c', LastBytes));
            await server.KillAsync();
            Assert.True(await EndsInReusedSegmentsAsync(network), "The last write did not stay in a reused segment. Record again.");
        });

    private static async Task AssertServesAsync(OldNetwork network)
    {
        using S3Users users = new(network.Data);
        await users.VerifyAsync();
        S3Probe root = new(network.Data);
        Assert.Equal(new string('b', RewrittenBytes), await root.CallAsync($"GET {Rewritten}"));
        Assert.Equal(new string('c', LastBytes), await root.CallAsync($"GET {Last}"));
        await root.CallAsync($"GET {Deleted}", expected: HttpStatusCode.NotFound);
    }

    /// <summary>Returns whether every disk has a segment that begins beyond its mark, and goes on with older records.</summary>
    private static Task<bool> EndsInReusedSegmentsAsync(OldNetwork network) => AllCopiesAsync(
        network,
        static copy => Directory.GetFiles(copy.Folder, "segment-*").Select(ListSequences)
            .Any(sequences => sequences is [var first, .., var last] && first > copy.FileMark.Stamp.Sequence && last < first));

    private static long[] ListSequences(string segment) =>
    [
        .. from page in File.ReadAllBytes(segment).Chunk(CommitRecord.PageBytes)
           let header = CommitRecord.ReadHeader(page)
           where header is not null
           select header.Value.Stamp.Sequence,
    ];

    private static async Task<bool> AllCopiesAsync(OldNetwork network, Predicate<StoredCopy> condition)
    {
        foreach (string disk in OldDisks.ListFolders(network, DiskCount))
        {
            LocalDevice folder = new(Path.Combine(disk, "recovery", "copy"));
            if (await StoredCopy.OpenAsync(folder, Assert.Fail, Test) is not { } copy || !condition(copy))
                return false;
        }

        return true;
    }
}
