using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Configuration;

namespace Walrus.AppHost;

/// <summary>
/// Checks the ports that the application listens on. If a port is already in use, clients could get another network's data, or a process
/// could exit.
/// </summary>
internal static class NetworkPorts
{
    // The Aspire settings for the dashboard, telemetry and resource service URLs.
    private static readonly string[] AspireUrls =
        ["ASPNETCORE_URLS", "ASPIRE_DASHBOARD_OTLP_ENDPOINT_URL", "ASPIRE_RESOURCE_SERVICE_ENDPOINT_URL"];

    /// <summary>Ensures that all ports are free.</summary>
    /// <exception cref="SettingException">
    /// Some ports are in use. The message has one line for each, with the option that changes it.
    /// </exception>
    public static void RequireFree(NetworkSettings network, IConfiguration configuration)
    {
        IEnumerable<(int Port, string Option)> ports =
        [
            .. Enumerable.Range(0, network.Gateways).Select(index => (network.PortsOfGateway(index).Gateway, "Walrus:GatewayPort")),
            .. Enumerable.Range(0, network.Gateways).Select(index => (network.PortsOfGateway(index).Dashboard, "Walrus:DashboardPort")),
            .. Enumerable.Range(0, network.Nodes).Select(index => (network.NodePort(index), "Walrus:NodeBasePort")),
            .. from name in AspireUrls
               from url in configuration[name]?.Split(';', StringSplitOptions.RemoveEmptyEntries) ?? []
               where Uri.IsWellFormedUriString(url, UriKind.Absolute)
               select (new Uri(url).Port, name),
        ];
        if (network is { Topology: not Topology.Operators, S3Port: int s3 })
            ports = ports.Append((s3, "Walrus:S3Port"));
        string[] taken = [.. ports.Where(port => IsTaken(network.Bind, port.Port)).DistinctBy(static port => port.Option)
            .Select(static port =>
                $"Port {port.Port} is taken. Stop the program that listens there, or choose another port with --{port.Option}=…")];
        if (taken.Length > 0)
            throw new SettingException(string.Join(Environment.NewLine, taken));
    }

    private static bool IsTaken(string address, int port)
    {
        using TcpListener listener = new(IPAddress.Parse(address), port);
        try
        {
            listener.Start();
            return false;
        }
        catch (SocketException ex) when (ex.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            return true;
        }
    }
}
