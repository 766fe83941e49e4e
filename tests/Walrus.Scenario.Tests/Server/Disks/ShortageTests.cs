using System.Runtime.InteropServices;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Health;
using Walrus.Hosting.Hardware;
using Walrus.Hosting.Outlook;
using Walrus.Network.Support.Server;
using Walrus.Runtime.Operations.Health;
using Walrus.Storage.Devices;
using Walrus.Support.Stores;

namespace Walrus.Scenario.Tests.Server.Disks;

/// <summary>Tests that <c>/health</c> reports the cause when a disk has free space but is out of inodes or over its quota.</summary>
[LinuxOnly]
public sealed class ShortageTests
{
    private const int NoSpace = 28, QuotaExceeded = 122;

    [Fact]
    public async Task A_listed_disk_without_inodes_or_over_its_quota_is_reported_until_it_takes_writes()
    {
        using TemporaryFolder root = new();
        SimulatedDisks simulated = new(root.Path);
        SimulatedDisk[] disks = [simulated.Add("a"), simulated.Add("b"), simulated.Add("c"), simulated.Add("d")];
        ScarceDisk scarce = new(simulated, disks[3].Folder);
        IEnumerable<string> arguments = ServerProcessHandle.Arguments(
            ServerPorts.Find(), Path.Combine(root.Path, "data"), ["--nodes", "4", "--shards", "10", .. SimulatedDisks.Option(disks)]);
        await using HostedServer server = await HostedServer.StartAsync(arguments, environment: null, hardware: scarce);

        scarce.LacksInodes = true;
        await WaitForHealthAsync(server, $"disk_full: disk-4 at {disks[3].Folder} has run out of inodes. Delete files");
        scarce.LacksInodes = false;
        await WaitForHealthAsync(server, "Healthy");

        scarce.IsOverQuota = true;
        await new WalrusTestClient(server.Gateway).StoreAsync(new byte[5000], epochs: 5);
        await WaitForHealthAsync(server, $"disk_full: disk-4 at {disks[3].Folder} has reached its quota. Raise the quota");
        scarce.IsOverQuota = false;
        await WaitForHealthAsync(server, "Healthy");
    }

    [Theory]
    [InlineData(NoSpace, false, "is full")]
    [InlineData(NoSpace, true, "has run out of inodes")]
    [InlineData(QuotaExceeded, false, "has reached its quota")]
    public async Task The_data_disk_is_reported_while_a_write_to_it_fails(int code, bool lacksInodes, string cause)
    {
        using ServiceProvider services = new ServiceCollection().AddLogging().AddMetrics().BuildServiceProvider();
        HealthRegistry health = ActivatorUtilities.CreateInstance<HealthRegistry>(services, TimeProvider.System);
        bool fails = true;
        DataDiskCheck check = new([[new DiskUser("data", "/data")]], health)
        {
            Measure = _ => new DiskSpace(Total: 1 << 30, Free: 1 << 29) { LacksInodes = fails && lacksInodes },
            Write = _ => ThrowIf(fails, code),
        };

        await check.StepAsync(CancellationToken.None);
        Assert.StartsWith(
            $"The disk of /data {cause}, so writes fail.", health.FindReason(Problems.DataDiskFull), StringComparison.Ordinal);
        fails = false;
        await check.StepAsync(CancellationToken.None);
        Assert.Empty(health.Check());
    }

    private static void ThrowIf(bool fails, int code)
    {
        if (fails)
            throw new IOException(Marshal.GetPInvokeErrorMessage(code), code);
    }

    private static async Task WaitForHealthAsync(HostedServer server, string text)
    {
        string health = "";
        await Until(
            $"/health says {text}",
            async () => (health = await server.Gateway.GetTextAsync("/health")).Contains(text, StringComparison.Ordinal), () => health);
    }

    /// <summary>Simulates one disk that is out of inodes or over its quota.</summary>
    private sealed class ScarceDisk(IDiskHardware inner, string disk) : IDiskHardware
    {
        public bool LacksInodes { get; set; }

        public bool IsOverQuota { get; set; }

        public TimeSpan HangTimeout => inner.HangTimeout;

        public IStorageDevice Open(string folder) => new FaultyDevice(inner.Open(folder), operation =>
        {
            ThrowIf(IsOverQuota && Holds(folder) && operation.Kind == DeviceOperationKind.Write, QuotaExceeded);
            return default;
        });

        public Mount FindMount(string folder) => inner.FindMount(folder);

        public DiskSpace Measure(string folder) => inner.Measure(folder) with { LacksInodes = LacksInodes && Holds(folder) };

        public void Probe(string store) => inner.Probe(store);

        private bool Holds(string folder) => folder.StartsWith(disk + Path.DirectorySeparatorChar, StringComparison.Ordinal);
    }
}
