using Walrus.System.Tests.Cluster.Pages;

namespace Walrus.System.Tests.Cluster;

public sealed class ContractsManualTests
{
    [Fact, Suite(Suite.Contracts), Needs(Tool.Anvil, Tool.Shell)]
    public async Task The_commands_in_the_manual_work_on_a_plain_anvil_chain()
    {
        using TemporaryFolder folder = new();
        ServerPorts ports = ServerPorts.Find();
        string anvil = Directory.GetDirectories(Path.Combine(Repository.Root, "contracts/node_modules/@foundry-rs"), "anvil-*")[0];
        int chain = FreePorts.Take();
        Dictionary<string, string> places = new()
        {
            [":8545"] = $":{chain}",
            ["anvil --port 8545"] = $"{anvil}/bin/anvil --port {chain}",
            ["31415"] = $"{ports.Gateway}",
            ["Walrus.Server"] = $"dotnet {AppContext.BaseDirectory}Walrus.Server.dll",
            ["walrus evm"] = $"dotnet {AppContext.BaseDirectory}walrus.dll evm",
        };
        PageShell shell = new(places, new Dictionary<string, string>
        {
            ["FOLDER"] = folder.Path,
            ["XDG_DATA_HOME"] = folder.Path,
            ["Walrus__DashboardPort"] = $"{FreePorts.Take()}",
            ["Walrus__S3Port"] = $"{FreePorts.Take()}",
            ["Walrus__NodeBasePort"] = $"{ports.NodeBase}",
        });

        shell.Paste("cd $FOLDER\n");
        shell.Paste(ManualPage.Commands("use/contracts.md", "Try it on a local chain", "Order and endow"));
        await shell.RunAsync();
    }
}
