using System.Net;
using Walrus.Client.Files;
using Walrus.Hosting.Files;
using Walrus.Hosting.Options;
using Walrus.Hosting.Tls;

namespace Walrus.Hosting.Parts;

/// <summary>Computes the endpoints on which the roles of a process listen.</summary>
internal sealed class Listeners(ServerOptions options)
{
    private const string Bind = "bind";

    /// <summary>Returns an address at which this machine reaches a listener. Clients cannot connect to 0.0.0.0 or [::].</summary>
    public static IPAddress Reachable(IPAddress bind) =>
        bind.Equals(IPAddress.Any) || bind.Equals(IPAddress.IPv6Any) ? IPAddress.Loopback : bind;

    /// <summary>Returns the URL to show to the users of a listener.</summary>
    public static Uri UrlOf(IPAddress bind, int port, ListenerTls? tls) => tls is null
        ? new Uri($"http://{new IPEndPoint(Reachable(bind), port)}")
        : new UriBuilder(Uri.UriSchemeHttps, tls.HostFor(Reachable(bind)), port).Uri;

    public IPEndPoint Dashboard => new(options.DashboardAddress, options.DashboardPort ?? ServerOptions.DefaultDashboardPort);

    public IPEndPoint S3 => new(options.S3Address, options.S3Port ?? ServerOptions.DefaultS3Port);

    public IPEndPoint Node(int index) => new(options.Bind, options.NodePort ?? options.NodeBasePort + index);

    /// <summary>Tells the commands on this machine how to reach the server.</summary>
    public void SaveAddresses(ServedFolder folder)
    {
        Uri gateway = LocalUrl(new(options.Bind, options.GatewayPort), usesTls: options is { Tls: not null, HasPrivateGateway: false });
        Uri s3 = LocalUrl(S3, usesTls: options.Tls is not null);
        PrivateFile.Write(folder.AddressFile, new ServedAddresses(gateway, s3, options.Tls?.Certificate).Format());

        static Uri LocalUrl(IPEndPoint listener, bool usesTls) =>
            new($"{(usesTls ? Uri.UriSchemeHttps : Uri.UriSchemeHttp)}://{new IPEndPoint(Reachable(listener.Address), listener.Port)}");
    }

    /// <summary>Returns the URL of a node that has no configured URL.</summary>
    public Uri DefaultNodeUrl(int index) => UrlOf(options.Bind, Node(index).Port, tls: null);

    /// <summary>Returns the URL of a node in a network that this process founds.</summary>
    public Uri NodeUrl(int index) => options.PublicUrl is { } own && index == options.NodeIndex ? own : DefaultNodeUrl(index);

    /// <summary>Checks the ports that must be free, so that the error can name the option.</summary>
    /// <exception cref="OptionException">A port is taken.</exception>
    public void RequireFree(IEnumerable<int> nodes)
    {
        if (options.Roles.HasFlag(ServerRoles.Gateway))
            RequireFree(new IPEndPoint(options.Bind, options.GatewayPort), $"--gateway-port {options.GatewayPort}");
        if (options.Roles.HasFlag(ServerRoles.Dashboard) && options.DashboardPort is { } dashboard)
            RequireFree(Dashboard, $"--dashboard-port {dashboard}", options.DashboardBind is null ? Bind : "dashboard-bind");
        if (options.Roles.HasFlag(ServerRoles.S3) && options.S3Port is { } s3)
            RequireFree(S3, $"--s3-port {s3}", options.S3Bind is null ? Bind : "s3-bind");
        string nodeOption = options.NodePort is { } port ? $"--node-port {port}" : $"--node-base-port {options.NodeBasePort}";
        foreach (int index in nodes)
            RequireFree(Node(index), nodeOption);
    }

    /// <param name="portOption">The option that sets the port, with its value.</param>
    /// <param name="addressOption">The name of the option that sets the address.</param>
    private void RequireFree(IPEndPoint endpoint, string portOption, string addressOption = Bind)
    {
        bool isRemembered = options.Served?.Settings.Options.ContainsKey(addressOption) == true;
        string advice = isRemembered ? $" The server remembers this option; `--forget {addressOption}` drops it." : "";
        LocalPorts.RequireFree(endpoint, portOption, $"--{addressOption}: this machine has no address {endpoint.Address}.{advice}");
    }
}
