using Walrus.Ledger.Founding;

namespace Walrus.AppHost;

/// <summary>
/// Independent operators whose committee orders the ledger. Each is one process with a storage node, a gateway and a dashboard. They share
/// only the genesis file: no cluster, no database and no journal.
/// </summary>
internal static class OperatorTopology
{
    public static void Add(IDistributedApplicationBuilder builder, NetworkSettings network)
    {
        IResourceBuilder<ProjectResource>[] operators =
            [.. Enumerable.Range(0, network.Nodes).Select(index => AddOperator(builder, network, index))];
        foreach ((int index, IResourceBuilder<ProjectResource> server) in operators.Index())
        {
            ServerHealth.MonitorNetwork(server);
            DevelopmentCommands.AddClock(server);
            DevelopmentCommands.AddFaults(server, index, server.GetEndpoint("http"));
        }

        ServerCluster.AddNotifyUrl(builder, network, operators);
        QuietConsole.Prepare(builder, operators[0], network);
    }

    /// <summary>Moves each operator's keys out of the folder in which the network was founded.</summary>
    public static void HandOutKeys(NetworkSettings network)
    {
        string development = new KeyRing(network.KeysFolder, seed: null).AccountFile(NetworkFounder.DevelopmentAccount)!;
        for (int index = 0; index < network.Nodes; index++)
        {
            string folder = Directory.CreateDirectory(KeysOf(network, index)).FullName;
            string[] owners = [NetworkFounder.NodeName(index), NetworkFounder.GatewayName(index)];
            foreach (string file in owners.SelectMany(owner => Directory.GetFiles(network.KeysFolder, $"{owner}.*")))
                File.Move(file, Path.Combine(folder, Path.GetFileName(file)), overwrite: true);
            // Each operator's faucet pays from this account.
            File.Copy(development, Path.Combine(folder, Path.GetFileName(development)), overwrite: true);
        }
    }

    private static string NameOf(int index) => $"operator-{index}";

    private static string KeysOf(NetworkSettings network, int index) => network.In($"{NameOf(index)}/keys");

    private static IResourceBuilder<ProjectResource> AddOperator(IDistributedApplicationBuilder builder, NetworkSettings network, int index)
    {
        (int gateway, int dashboard) = network.PortsOfGateway(index);
        int node = network.NodePort(index);
        return builder.AddProject<Projects.Walrus_Server>(NameOf(index))
            .WithArgs("--roles", "node,gateway,dashboard", "--bind", network.Bind, "--dev", "true")
            .WithArgs("--genesis", network.GenesisFile, "--data", network.In(NameOf(index)), "--keys", KeysOf(network, index))
            .WithArgs("--node-name", NetworkFounder.NodeName(index), "--account", NetworkFounder.GatewayName(index))
            .WithArgs("--node-port", $"{node}", "--gateway-port", $"{gateway}", "--dashboard-port", $"{dashboard}")
            .WithHttpEndpoint(gateway, gateway, isProxied: false)
            .WithUrlForEndpoint("http", static url => (url.Url, url.DisplayText) = ($"{url.Url}/v1/ledger/info", "Ledger"))
            .WithHttpEndpoint(dashboard, dashboard, "dashboard", isProxied: false)
            .WithUrlForEndpoint("dashboard", static url => (url.Url, url.DisplayText) = ($"{url.Url}/consensus", "Consensus"));
    }
}
