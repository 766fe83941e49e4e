using Walrus.AppHost;
using Walrus.AppHost.Deploying;

// Runs the storage network as separate processes. Each storage node and the gateway is a resource in one Orleans cluster with one ledger.
// "dotnet run --project AppHost" needs only the .NET SDK. See docs/reference/apphost.md for the settings.
IDistributedApplicationBuilder builder = DistributedApplication.CreateBuilder(new DistributedApplicationOptions
{
    Args = args,
    DashboardApplicationName = "Walrus",
});
NetworkSettings network;
KubernetesSettings? kubernetes;
try
{
    network = NetworkSettings.Read(builder);
    kubernetes = network.IsPublished ? KubernetesSettings.Read(builder, network) : null;
    if (builder.ExecutionContext.IsRunMode)
    {
        NetworkPorts.RequireFree(network, builder.Configuration);
        NetworkFolder.Prepare(network);
    }
}
catch (SettingException exception)
{
    Console.Error.WriteLine(exception.Message);
    return 2;
}

if (kubernetes is not null)
    KubernetesEnvironment.Add(builder, network, kubernetes);
else if (network.Topology == Topology.Operators)
    OperatorTopology.Add(builder, network);
else
    ServerCluster.Add(builder, network);

builder.Build().Run();
return 0;
