using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Client.Health;
using Walrus.Hosting.Disks;
using Walrus.Hosting.Hardware;
using Walrus.Runtime.Operations.Health;

namespace Walrus.Network.Tests.Server.Disks;

public sealed class EmergencySpaceTests : IDisposable
{
    private readonly TemporaryFolder _data = new();
    private readonly ServiceProvider _services = new ServiceCollection().AddLogging().AddMetrics().BuildServiceProvider();
    private readonly HealthRegistry _health;
    private readonly EmergencySpace _space;
    private long _free;

    public EmergencySpaceTests()
    {
        _health = ActivatorUtilities.CreateInstance<HealthRegistry>(_services, TimeProvider.System);
        _space = new EmergencySpace([_data.Path], _health, NullLogger<EmergencySpace>.Instance)
        {
            Measure = _ => new DiskSpace(Total: 100 << 20, _free),
        };
    }

    [Fact]
    public async Task Half_of_the_emergency_space_is_released_on_a_full_disk_and_the_rest_on_a_deletion()
    {
        await CheckAsync(freeMiB: 50, times: 2, held: 2);
        _space.ReleaseForDeletion();
        await CheckAsync(freeMiB: 0, times: 2, held: 2);
        await CheckAsync(freeMiB: 0, times: 10, held: 1);
        _space.ReleaseForDeletion();
        await CheckAsync(freeMiB: 4, times: 2, held: 0);
        await CheckAsync(freeMiB: 50, times: 2, held: 2);
    }

    [Fact]
    public async Task A_release_that_brings_no_room_is_reported_until_the_disk_has_some()
    {
        await CheckAsync(freeMiB: 50, times: 2, held: 2);
        await CheckAsync(freeMiB: 0, times: 3, held: 1);
        Assert.Empty(_health.Check());

        await CheckAsync(freeMiB: 0, times: 1, held: 1);
        Assert.Contains("even deleting objects may fail", _health.FindReason(Problems.DataDiskStaysFull), StringComparison.Ordinal);

        await CheckAsync(freeMiB: 4, times: 1, held: 1);
        Assert.Empty(_health.Check());
    }

    public void Dispose()
    {
        _space.Dispose();
        _services.Dispose();
        _data.Dispose();
    }

    private async Task CheckAsync(int freeMiB, int times, int held)
    {
        _free = (long)freeMiB << 20;
        for (int check = 0; check < times; check++)
            await _space.StepAsync(CancellationToken.None);
        Assert.Equal($"{held} of 2 files held", _space.Progress);
    }
}
