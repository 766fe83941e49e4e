using System.Diagnostics;
using System.Net;
using Walrus.Support.Servers;

namespace Walrus.Support.Hosts;

/// <summary>
/// A set of hosts on one virtual switch, each in its own namespaces. The switch is not connected to the machine's network, so packets
/// cannot leave it, and a test can reach a host only from another host (<see cref="TestHost.CreateClient"/>). All hosts share the machine's
/// file system. Requires root.
/// </summary>
public sealed class HostNetwork : IAsyncDisposable
{
    private readonly Sandbox _switch;
    private readonly List<TestHost> _hosts = [];
    private byte _addresses;

    private HostNetwork(Sandbox @switch) => _switch = @switch;

    /// <summary>A temporary folder, which is deleted with the network.</summary>
    public string Folder { get; } = Directory.CreateTempSubdirectory("walrus-hosts-").FullName;

    public IReadOnlyList<TestHost> Hosts => _hosts;

    /// <summary>Every host sees this file as <c>/etc/hosts</c>.</summary>
    internal string HostsFile => Path.Combine(Folder, "hosts");

    public static async Task<HostNetwork> CreateAsync()
    {
        HostNetwork network = new(await Sandbox.CreateAsync());
        await File.WriteAllTextAsync(network.HostsFile, "127.0.0.1 localhost\n");
        await network._switch.RunAsync($"chmod 755 {network.Folder}; ip link add switch type bridge; ip link set switch up");
        return network;
    }

    /// <summary>Adds a host that the other hosts can reach by address or by name.</summary>
    public async Task<TestHost> AddHostAsync(string name)
    {
        TestHost host = new(this, name, NextAddress(), await Sandbox.CreateAsync(), new HostLink(_switch, _addresses, Folder));
        _hosts.Add(host);
        await File.AppendAllTextAsync(HostsFile, $"{host.Address} {name}\n");
        await host.BootAsync();
        return host;
    }

    /// <summary>Silently drops packets in both directions between a host and the specified other hosts.</summary>
    public static Task CutAsync(TestHost host, params IEnumerable<TestHost> others)
    {
        TestHost[] peers = [.. others.Where(other => other != host)];
        return Task.WhenAll([host.DropFromAsync(peers), .. peers.Select(peer => peer.DropFromAsync(host))]);
    }

    /// <summary>Removes all network partitions.</summary>
    public Task HealAsync() => Task.WhenAll(_hosts.Select(static host => host.HealAsync()));

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_hosts.Select(static host => host.RemoveAsync()));
        await _switch.DisposeAsync();
        Directory.Delete(Folder, recursive: true);
    }

    internal IPAddress NextAddress() => new([10, 77, 0, checked(++_addresses)]);
}

/// <summary>The virtual link between a host and the switch.</summary>
internal sealed class HostLink(Sandbox @switch, int number, string folder) : IDisposable
{
    private Process? _filter;

    public async Task PlugInAsync(Sandbox host)
    {
        string[] port = ["name", $"port{number}", "netns", $"{@switch.ProcessId}"];
        await ServerProcess.RunAsync(
            ServerProcess.Find("ip", "iproute2", ["/usr/sbin"]),
            ["link", "add", .. port, "type", "veth", "peer", "name", "eth0", "netns", $"{host.ProcessId}"]);
        await @switch.RunAsync($"ip link set port{number} master switch up");
    }

    /// <summary>
    /// Delays packets. Many kernels lack netem, so packets are routed through two tap devices with <c>wirefilter</c> between them.
    /// </summary>
    public async Task SetDelayAsync(TimeSpan eachWay)
    {
        string hub = Path.Combine(folder, $"hub{number}");
        if (_filter is null)
        {
            await @switch.RunAsync($"""
                ip tuntap add near{number} mode tap
                ip tuntap add far{number} mode tap
                ip link add detour{number} type bridge
                ip link set detour{number} up
                ip link set near{number} master detour{number} up
                ip link set far{number} master switch up
                vde_switch --daemon --hub --tap near{number} --sock {hub} </dev/null >/dev/null 2>&1
                until [ -S {hub}/ctl ]; do sleep 0.05; done
                ip link set port{number} master detour{number}
                """);
            _filter = @switch.Start(["wirefilter", "-v", $"{hub}:tap://far{number}"]);
            _filter.BeginOutputReadLine();
            await @switch.RunAsync($"timeout 30 sh -c 'until ip link show far{number} | grep -q \"state UP\"; do sleep 0.05; done'");
        }

        await _filter.StandardInput.WriteLineAsync($"delay {(int)eachWay.TotalMilliseconds}");
    }

    public void Dispose() => _filter?.Dispose();
}
