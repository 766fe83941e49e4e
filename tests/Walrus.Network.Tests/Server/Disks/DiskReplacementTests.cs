using Walrus.Hosting.Disks;
using Walrus.Hosting.Hardware;
using Walrus.Hosting.Options;
using Walrus.Storage.Disks;

namespace Walrus.Network.Tests.Server.Disks;

/// <summary>
/// Tests when the server refuses to replace a disk with a blank one. In every test, node N is on disk N and the network stores compact
/// blobs.
/// </summary>
public sealed class DiskReplacementTests : IDisposable
{
    private const int Total = 301;

    private readonly TemporaryFolder _root = new();

    public void Dispose() => _root.Dispose();

    [Fact]
    public void The_check_uses_the_shards_that_the_nodes_have_now()
    {
        Assert.Null(FindRefusal(CreateRecord(43, 43, 43, 43, 43, 43, 43), blank: [0, 1]));
        Assert.Contains("That leaves 200 of 301 shards", FindRefusal(CreateRecord(51, 50, 50, 50, 50, 50, 0), blank: [0, 1]));
    }

    [Fact]
    public void A_dead_disk_can_be_replaced_while_the_others_are_full_and_miss_uploads()
    {
        DiskRecord record = CreateRecord(101, 100, 100, 75);
        (record.Healing, record.Rebuilding) = (["0", "1", "2", "3"], ["3"]);
        record.Disks[3] = record.Disks[3] with { OutOfService = ["3"] };

        Assert.Null(FindRefusal(record, blank: [3]));
        Assert.Contains("That leaves 0 of 301 shards", FindRefusal(record, blank: [0]));
    }

    [Fact]
    public void A_dead_disk_cannot_be_replaced_while_another_is_being_rebuilt()
    {
        DiskRecord record = CreateRecord(76, 75, 75, 75);
        record.Healing = record.Rebuilding = ["2", "3"];
        record.Disks[3] = record.Disks[3] with { OutOfService = ["3"] };

        Assert.Contains("That leaves 151 of 301 shards", FindRefusal(record, blank: [3]));
    }

    [Fact]
    public void A_server_that_release_1_3_left_stuck_accepts_a_replacement_for_one_disk()
    {
        DiskRecord record = CreateRecord(101, 100, 100, 0) with { Shards = [], Healing = ["0", "1", "2", "3"] };

        Assert.Null(FindRefusal(record, blank: [3]));
        Assert.NotNull(FindRefusal(record, blank: [2, 3]));
    }

    private DiskRecord CreateRecord(params int[] shards)
    {
        KnownDisk[] disks = [.. shards.Select((_, number) =>
            new KnownDisk(Guid.NewGuid(), number, Path.Combine(_root.Path, $"{number}"), IsOnSystemDisk: false, Size: 1, [$"{number}"]))];
        foreach (KnownDisk disk in disks)
            Directory.CreateDirectory(DiskFolders.Store(disk.Folder, disk.Nodes[0]));
        return new DiskRecord(disks, disks.ToDictionary(static disk => disk.Nodes[0], static disk => new DiskRoster(disk.Id, [], [])), [])
        {
            Shards = disks.ToDictionary(static disk => disk.Nodes[0], disk => shards[disk.Number]),
            HasCompactBlobs = true,
        };
    }

    private string? FindRefusal(DiskRecord record, int[] blank)
    {
        Disk[] found =
        [
            .. from disk in record.Disks
               let now = blank.Contains(disk.Number) ? disk with { Id = Guid.NewGuid(), Folder = _root.Path } : disk
               select new Disk(now, isListed: true, LocalHardware.Instance),
        ];
        Dictionary<string, int> estimates = record.Rosters.Keys.ToDictionary(static node => node, _ => Total / record.Disks.Length);
        Exception? refusal = Record.Exception(new DiskReplacement(record, found, estimates, Total).RequireEnoughShards);
        return refusal is null ? null : Assert.IsType<OptionException>(refusal).Message;
    }
}
