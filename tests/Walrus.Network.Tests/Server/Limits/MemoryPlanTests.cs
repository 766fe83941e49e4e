using Microsoft.Extensions.Configuration;
using Walrus.Core.Buffers;
using Walrus.Hosting.Options;

namespace Walrus.Network.Tests.Server.Limits;

public sealed class MemoryPlanTests
{
    private const int MiB = 1 << 20;

    [Theory]
    [InlineData(512)]
    [InlineData(1024)]
    [InlineData(3072)]
    public void The_budgets_leave_room_for_the_program(long mebibytes)
    {
        MemoryPlan plan = new(mebibytes * MiB, Nodes: 10);
        long uploads = plan.EncodeBytes * 9 / 8 + 8 * plan.ParityBytes(encodings: 8);
        long total = uploads + plan.ReadBytes + plan.QuiltBytes + plan.RepairBytes + plan.Cache(512 * MiB);

        Assert.InRange(total, plan.TotalBytes / 3, plan.TotalBytes - 256 * MiB);
    }

    [Theory]
    [InlineData(16L << 30)]
    [InlineData(long.MaxValue)]
    public void Budgets_stop_growing_when_memory_is_plentiful(long bytes)
    {
        MemoryPlan plan = new(bytes);

        Assert.Equal([2L << 30, 2L << 30, 256 * MiB, 64 * MiB], [plan.EncodeBytes, plan.ReadBytes, plan.RepairBytes, plan.Cache(64 * MiB)]);
    }

    [Fact]
    public void A_small_memory_request_only_warns_if_the_process_can_get_more()
    {
        ServerOptions options = ServerOptions.From(new ConfigurationBuilder().Build()) with { Memory = 256 * MiB };
        List<string> warnings = [];

        MemoryPlan plan = MemoryOptions.Plan(options, availableBytes: 1024 * MiB, warnings.Add);

        Assert.Equal(384 * MiB, plan.TotalBytes);
        Assert.Contains("needs at least 384 MiB", Assert.Single(warnings), StringComparison.Ordinal);
    }

    [Fact, Scenario]
    public async Task A_start_with_too_little_memory_says_how_much_it_needs()
    {
        string[] arguments = [.. ServerProcessHandle.Arguments(ServerPorts.Find(), "memory")];
        Dictionary<string, string> environment = new() { ["DOTNET_GCHeapHardLimit"] = "C000000" };

        (int exitCode, string output) = await ServerProcessHandle.RunToEndAsync(arguments, environment);

        Assert.Equal(2, exitCode);
        Assert.Contains("at least 384 MiB of memory, but may use only 256 MiB. Raise the memory limit", output, StringComparison.Ordinal);
    }
}
