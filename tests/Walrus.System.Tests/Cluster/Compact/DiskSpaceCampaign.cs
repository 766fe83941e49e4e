using System.Security.Cryptography;
using Walrus.Client.S3;

namespace Walrus.System.Tests.Cluster.Compact;

/// <summary>Measures what compact objects really take on the disks of ten nodes with 301 shards.</summary>
[Suite(Suite.Compact)]
public sealed class DiskSpaceCampaign(ITestOutputHelper output)
{
    [Fact]
    public async Task Compact_objects_stay_within_their_goals_on_disk_and_in_capacity()
    {
        using TemporaryFolder slivers = new();
        await using SingleServer server = new();
        server.Options.AddRange(["--disks", slivers.Path]);
        await server.StartAsync();
        await server.S3.CreateBucketAsync("photos", isPublic: false, CancellationToken.None, "compact");

        // The first put also stores the first snapshot, which is a full blob.
        await PutAsync(100_000);
        foreach ((int size, double goal) in new[] { (8 << 20, 1.6), (1_000_000, 1.8), (100_000, 4) })
        {
            const int Objects = 8;
            (long disk, long capacity) = (MeasureSlivers(), await ReadFreeCapacityAsync());
            for (int index = 0; index < Objects; index++)
                await PutAsync(size);

            double onDisk = (double)(MeasureSlivers() - disk) / Objects / size;
            double inCapacity = (double)(capacity - await ReadFreeCapacityAsync()) / Objects / size;
            output.WriteLine($"Objects of {size} bytes take {onDisk:0.00} times their size on disk, and {inCapacity:0.00} in capacity.");
            Assert.InRange(onDisk, 1.45, goal);
            Assert.InRange(inCapacity, 1.45, goal);
        }

        long MeasureSlivers() =>
            new DirectoryInfo(slivers.Path).EnumerateFiles("*", SearchOption.AllDirectories).Sum(static file => file.Length);

        async Task<long> ReadFreeCapacityAsync() => (await server.S3.GetStatusAsync(CancellationToken.None)).FreeBytes!.Value;

        Task<S3Answer> PutAsync(int size) => server.S3.CallAsync(
            new(HttpMethod.Put, "photos", Guid.NewGuid().ToString()) { Body = RandomNumberGenerator.GetBytes(size) },
            CancellationToken.None);
    }
}
