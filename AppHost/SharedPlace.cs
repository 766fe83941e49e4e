using Aspire.Hosting.Orleans;
using Connection = Aspire.Hosting.ApplicationModel.IResourceBuilder<Aspire.Hosting.ApplicationModel.IResourceWithConnectionString>;

namespace Walrus.AppHost;

/// <summary>The storage that the processes of the network share.</summary>
/// <param name="Members">The provider that stores cluster membership.</param>
/// <param name="Journal">The server options that specify the location of the ledger's journal.</param>
/// <param name="Connections">The connection strings that the journal needs.</param>
internal sealed record SharedPlace(IProviderConfiguration Members, IReadOnlyList<string> Journal, IReadOnlyList<Connection> Connections)
{
    /// <summary>Adds the connection strings of the topology.</summary>
    public static SharedPlace Add(IDistributedApplicationBuilder builder, NetworkSettings network)
    {
        switch (network.Topology)
        {
            case Topology.Postgres:
                Connection database = builder.AddConnectionString("walrusdb");
                return new SharedPlace(
                    new OrleansProvider("AdoNet", database) { ["Invariant"] = "Npgsql", ["ConnectionName"] = "walrusdb" },
                    ["--journal", "postgres"], [database]);
            case Topology.Azure:
                Connection tables = builder.AddConnectionString("tables");
                Connection blobs = builder.AddConnectionString("blobs");
                return new SharedPlace(
                    new OrleansProvider("AzureTableStorage", tables) { ["ServiceKey"] = "tables" }, ["--journal", "azure"], [blobs]);
            default:
                return new SharedPlace(
                    new OrleansProvider("AdoNet")
                    {
                        ["Invariant"] = "Microsoft.Data.Sqlite",
                        ["ConnectionString"] = $"Data Source={network.In("cluster.db")}",
                    },
                    ["--ledger-folder", network.In("ledger")], []);
        }
    }
}
