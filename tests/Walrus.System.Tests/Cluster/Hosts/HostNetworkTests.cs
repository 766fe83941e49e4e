using System.Diagnostics;
using System.Net.Sockets;
using Walrus.Support.Hosts;

namespace Walrus.System.Tests.Cluster.Hosts;

/// <summary>Checks that the simulated network faults really occur, because the multi-host campaigns depend on them.</summary>
[Suite(Suite.Hosts)]
[Needs(Tool.Hosts, Tool.SlowLinks)]
public sealed class HostNetworkTests
{
    [Fact]
    public async Task Hosts_are_isolated_from_outside_and_a_partition_drops_packets_until_healed()
    {
        await using HostNetwork network = await HostNetwork.CreateAsync();
        (TestHost here, TestHost there) = (await network.AddHostAsync("here"), await network.AddHostAsync("there"));
        Assert.Equal("10.77.0.0/24", Assert.Single((await here.RunAsync("ip route")).Trim().Split('\n')).Split(' ')[0]);
        await KnockAsync(here, there);

        await there.DropFromAsync(here);
        using CancellationTokenSource limit = new(TimeSpan.FromSeconds(2));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => here.ConnectAsync(there.Name, 1, limit.Token));

        await network.HealAsync();
        await KnockAsync(here, there);
    }

    [Fact]
    public async Task A_link_delay_applies_in_both_directions_and_can_be_changed()
    {
        await using HostNetwork network = await HostNetwork.CreateAsync();
        (TestHost here, TestHost there) = (await network.AddHostAsync("here"), await network.AddHostAsync("there"));
        foreach (TimeSpan delay in new[] { TimeSpan.FromMilliseconds(50), TimeSpan.FromMilliseconds(300) })
        {
            await there.SetDelayAsync(delay);
            await KnockAsync(here, there);
            Assert.InRange(await KnockAsync(here, there), 1.9 * delay, TimeSpan.MaxValue);
        }
    }

    [Fact]
    public async Task A_service_restarts_until_it_exits_with_code_2()
    {
        await using HostNetwork network = await HostNetwork.CreateAsync();
        TestHost host = await network.AddHostAsync("here");
        HostService service = host.Start(["sh", "-c", "[ -e ran ] && exit 2; touch ran; exit 1"]);
        await Assert.ThrowsAsync<Xunit.Sdk.TrueException>(() => service.WaitForLineAsync(static _ => false));
        Assert.Equal([1, 2], service.Exits);
    }

    /// <summary>Measures one round trip by connecting to a closed port.</summary>
    private static async Task<TimeSpan> KnockAsync(TestHost from, TestHost to)
    {
        long started = Stopwatch.GetTimestamp();
        SocketException refusal = await Assert.ThrowsAsync<SocketException>(() => from.ConnectAsync(to.Name, 1));
        Assert.Equal(SocketError.ConnectionRefused, refusal.SocketErrorCode);
        return Stopwatch.GetElapsedTime(started);
    }
}
