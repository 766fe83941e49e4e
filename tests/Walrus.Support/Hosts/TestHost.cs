using System.Net;
using System.Net.Sockets;

namespace Walrus.Support.Hosts;

/// <summary>One host of a <see cref="HostNetwork"/>. It has its own network namespace, so tests can use any port.</summary>
public sealed class TestHost
{
    private const string Firewall = """
        table ip faults {
            set dropped { type ipv4_addr; }
            chain input { type filter hook input priority 0; ip saddr @dropped drop; }
        }
        """;

    private readonly HostNetwork _network;
    private readonly HostLink _link;
    private readonly List<HostService> _services = [];

    internal TestHost(HostNetwork network, string name, IPAddress address, Sandbox sandbox, HostLink link) =>
        (_network, Name, Address, Sandbox, _link) = (network, name, address, sandbox, link);

    public string Name { get; }

    public IPAddress Address { get; private set; }

    /// <summary>The folder for this host's files, which is also the working directory of its commands.</summary>
    public string Folder => Path.Combine(_network.Folder, Name);

    internal Sandbox Sandbox { get; }

    /// <summary>Runs a bash script on this host and returns its output. Throws at the first command that fails.</summary>
    public Task<string> RunAsync(string script, IReadOnlyDictionary<string, string>? environment = null) =>
        Sandbox.RunAsync($"cd {Folder}\n{script}", environment);

    /// <summary>Runs a bash script that may fail.</summary>
    public Task<ShellResult> TryRunAsync(string script, IReadOnlyDictionary<string, string>? environment = null) =>
        Sandbox.TryRunAsync($"cd {Folder}\n{script}", environment);

    /// <summary>Starts a program, and restarts it in the same way as the systemd units in <c>deploy</c>.</summary>
    public HostService Start(IReadOnlyList<string> command, IReadOnlyDictionary<string, string>? environment = null)
    {
        HostService service = new(this, command, environment);
        lock (_services)
            _services.Add(service);
        service.Start();
        return service;
    }

    /// <summary>Opens a connection from this host.</summary>
    public async Task<Socket> ConnectAsync(string host, int port, CancellationToken cancellationToken = default)
    {
        IPAddress address = _network.Hosts.FirstOrDefault(other => other.Name == host)?.Address ?? IPAddress.Parse(host);
        Socket socket = Sandbox.CreateSocket();
        try
        {
            socket.NoDelay = true;
            await socket.ConnectAsync(address, port, cancellationToken);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Creates an HTTP handler that sends requests from this host.</summary>
    public SocketsHttpHandler CreateHandler() => new()
    {
        UseProxy = false,
        ConnectCallback = async (context, cancellationToken) =>
            new NetworkStream(await ConnectAsync(context.DnsEndPoint.Host, context.DnsEndPoint.Port, cancellationToken), ownsSocket: true),
    };

    /// <summary>Creates an HTTP client that sends requests from this host.</summary>
    public HttpClient CreateClient(Uri? baseAddress = null) => new(CreateHandler()) { BaseAddress = baseAddress };

    /// <summary>Silently drops the packets that these hosts send to this one. The other direction stays open.</summary>
    public Task DropFromAsync(params IEnumerable<TestHost> senders) => RunAsync(string.Join('\n', senders
        .Where(sender => sender != this)
        .Select(static sender => $"nft add element ip faults dropped {{ {sender.Address} }}")));

    /// <summary>Delays every packet to and from this host. A round trip between two delayed hosts takes four times the delay.</summary>
    public Task SetDelayAsync(TimeSpan eachWay) => _link.SetDelayAsync(eachWay);

    /// <summary>Moves this host to a new address. Packets sent to the old address are dropped.</summary>
    public async Task ChangeAddressAsync()
    {
        (IPAddress old, Address) = (Address, _network.NextAddress());
        string names = await File.ReadAllTextAsync(_network.HostsFile);
        await File.WriteAllTextAsync(_network.HostsFile, names.Replace($"{old} ", $"{Address} ", StringComparison.Ordinal));
        await RunAsync($"ip address del {old}/24 dev eth0; ip address add {Address}/24 dev eth0");
    }

    public override string ToString() => $"{Name} ({Address})";

    internal async Task BootAsync()
    {
        Directory.CreateDirectory(Folder);
        await _link.PlugInAsync(Sandbox);
        await RunAsync($"""
            echo {Name} >/proc/sys/kernel/hostname
            mount --bind {_network.HostsFile} /etc/hosts
            mount -t tmpfs tmpfs /dev/shm
            ip link set lo up
            ip address add {Address}/24 dev eth0
            ip link set eth0 up
            nft -f - <<<'{Firewall}'
            """);
    }

    internal Task HealAsync() => RunAsync("nft flush set ip faults dropped");

    internal async Task RemoveAsync()
    {
        foreach (HostService service in _services)
            await service.KillAsync();
        await Sandbox.DisposeAsync();
        _link.Dispose();
    }
}
