using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Hosting.Disks;

namespace Walrus.Server.Tests.Disks;

public sealed class EmergencySpaceTests
{
    [Fact]
    public async Task Half_of_the_emergency_space_is_released_on_a_full_disk_and_the_rest_on_a_deletion()
    {
        using TemporaryFolder data = new();
        long free = 0;
        using EmergencySpace space = new([Directory.CreateDirectory(data.Path).FullName], NullLogger<EmergencySpace>.Instance)
        {
            Measure = _ => new DiskSpace(Total: 100 << 20, free),
        };

        await CheckAsync(freeMiB: 50, times: 2, held: 2);
        space.ReleaseForDeletion();
        await CheckAsync(freeMiB: 0, times: 2, held: 2);
        await CheckAsync(freeMiB: 0, times: 10, held: 1);
        space.ReleaseForDeletion();
        await CheckAsync(freeMiB: 4, times: 2, held: 0);
        await CheckAsync(freeMiB: 50, times: 2, held: 2);

        async Task CheckAsync(int freeMiB, int times, int held)
        {
            free = (long)freeMiB << 20;
            for (int check = 0; check < times; check++)
                await space.StepAsync(CancellationToken.None);
            Assert.Equal($"{held} of 2 files held", space.Progress);
        }
    }
}
