using System.CommandLine;
using System.Text.Json;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Cli.Verification;
using Walrus.Client.Text;
using Walrus.Core.Bcs;
using Walrus.Core.Parameters;
using Walrus.Ledger.Challenges;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Networks;
using Walrus.Storage.Postgres.Clusters;

namespace Walrus.Cli.Founding;

/// <summary><c>walrus cluster</c>: founds a cluster from its secret, migrates an existing network to a secret, or recovers it.</summary>
internal static class ClusterCommand
{
    private const int DefaultShards = 301, MaxNodes = 150;

    private delegate Task<IReport> Work(ClusterRegistry registry, ParseResult parsed, CancellationToken cancellationToken);

    public static Command Create(CommandConsole console) =>
        new("cluster", $"Founds or recovers a cluster. Reads {ClusterSecret.Variable} and ConnectionStrings__walrusdb.")
        {
            CreateInit(console),
            new Command("nodes", "Lists the storage nodes that hosts have announced.")
                .Runs(console, static async (registry, _, cancellationToken) => Describe(await registry.ReadAsync(cancellationToken))),
            CreateImport(console),
            CreateGenesis(console),
            new RecoverCommand(console).Create(),
        };

    private static Command CreateInit(CommandConsole console)
    {
        Option<string> nodes = NumberOption.Create("--nodes", "N", "Wait until this many storage nodes have started.", 1, MaxNodes);
        Option<string> shards = NumberOption.Create(
            "--n-shards", "N", $"Shards of the network; {DefaultShards} if not given.",
            RedStuffParameters.MinShards, RedStuffParameters.MaxShards);
        Option<string> epoch =
            new Option<string>("--epoch") { Description = "Epoch duration: 10m, 1h, 14d; 1d if not given.", HelpName = "TIME" }
            .Accept(static text => EpochOf(text) >= TimeSpan.FromMilliseconds(500), "a duration of at least 500ms");
        nodes.Required = true;
        Command command = new("init", "Writes the genesis, with all storage nodes that are waiting.") { nodes, shards, epoch };
        return command.Runs(console, async (registry, parsed, cancellationToken) =>
        {
            ClusterPlan plan =
                new((int)parsed.Number(nodes, 0), (int)parsed.Number(shards, DefaultShards), EpochOf(parsed.GetValue(epoch) ?? "1d"));
            if (plan.Nodes > plan.Shards)
                throw new CommandFailedException($"{plan.Nodes} nodes are too many for {plan.Shards} shards.", "Raise --n-shards.");
            ClusterState state = await FoundAsync(registry, plan, console, cancellationToken);
            Genesis genesis = state.Founding!.Genesis;
            if (ChallengeSettings.Of(genesis).ExplainAbsence() is { } reason)
                await console.Error.WriteLineAsync($"Warning: {reason}", CancellationToken.None);
            TimeSpan founded = TimeSpan.FromMilliseconds(genesis.EpochDurationMs);
            if (genesis.Nodes.Length >= plan.Nodes && genesis.Shards == plan.Shards && founded == plan.Epoch)
                return Describe(state);
            throw new CommandFailedException(
                $"The cluster was already founded with {genesis.Nodes.Length} nodes, {genesis.Shards} shards "
                    + $"and epochs of {HumanText.Duration(founded)}.",
                "Shards and epoch duration cannot change. `walrus node add` adds a node.");
        });
    }

    private static async Task<ClusterState> FoundAsync(
        ClusterRegistry registry, ClusterPlan plan, CommandConsole console, CancellationToken cancellationToken)
    {
        for (int shown = -1; ; await Task.Delay(ClusterRegistry.PollInterval, console.Clock, cancellationToken))
        {
            ClusterState state = await registry.TryFoundAsync(plan, cancellationToken);
            if (state.Founding is not null)
                return state;
            if (state.Founders.Count != shown)
                await console.Error.WriteLineAsync(
                    $"Waiting for storage nodes: {shown = state.Founders.Count} of {plan.Nodes} have started.", CancellationToken.None);
        }
    }

    private static Command CreateImport(CommandConsole console)
    {
        Option<string> keys = new("--keys") { Description = "Folder of the network's key files.", HelpName = "DIR", Required = true };
        Option<string> file =
            new("--genesis") { Description = "The genesis file, if the ledger is not in the database.", HelpName = "FILE" };
        Command command =
            new("import", "Seals the key files of an existing network with the secret, and stores them in the database.") { keys, file };
        return command.Runs(console, async (registry, parsed, cancellationToken) =>
        {
            Genesis? genesis = parsed.GetValue(file) is { } path ? EvidenceFiles.ReadGenesis(path) : null;
            SealedFounding founding = await registry.ImportAsync(parsed.GetValue(keys)!, genesis, cancellationToken);
            IEnumerable<string> needed = founding.Genesis.Nodes
                .SelectMany(static node => new[] { $"{node.Name}.account.key", $"{node.Name}.protocol.key" })
                .Concat(["gateway.account.key", "treasury.account.key", "buckets.key"]);
            string[] missing = [.. needed.Except(founding.ImportedKeys!.Keys)];
            if (missing.Length > 0)
                await console.Error.WriteLineAsync(
                    $"Still missing: {string.Join(", ", missing).Visible()}. Import the folders that hold them.", CancellationToken.None);
            return new FieldReport()
                .Add("networkId", NetworkId.Of(founding.Genesis).ToString())
                .Add("keys", (long)founding.ImportedKeys.Count);
        });
    }

    private static Command CreateGenesis(CommandConsole console)
    {
        Option<string> output =
            new Option<string>("--out") { Description = "The file to write.", HelpName = "FILE", Required = true }.AcceptOutputPath();
        Command command = new("genesis", "Writes the cluster's genesis file, for verifying clients and independent nodes.") { output };
        return command.Runs(console, async (registry, parsed, cancellationToken) =>
        {
            Genesis genesis = ClusterAccess.RequireFounded(await registry.ReadAsync(cancellationToken)).Genesis;
            Core.Files.DurableFile.Create(parsed.GetValue(output)!, BcsFormat.ToBytes(genesis));
            return new FieldReport().Add("networkId", NetworkId.Of(genesis).ToString()).Add("genesis", parsed.GetValue(output));
        });
    }

    private static Report Describe(ClusterState state)
    {
        Genesis? genesis = state.Founding?.Genesis;
        return new Report(WriteText, WriteJson);

        string StateOf(AnnouncedNode node) => genesis is null ? (node.IsWaiting ? "waiting" : "stopped")
            : genesis.Nodes.Any(founder => founder.Name == node.Name) ? "founder" : "announced";

        void WriteText(TextWriter output)
        {
            output.WriteLine(
                genesis is null ? "The cluster has not been founded yet." : $"Network {NetworkId.Of(genesis)}, {genesis.Shards} shards");
            TextTable table = new("Node", "URL", "Capacity", "State");
            foreach (AnnouncedNode node in state.Nodes)
                table.Add(node.Name, node.Url.ToString().TrimEnd('/'), HumanText.Size(node.Capacity), StateOf(node));
            table.WriteTo(output);
        }

        void WriteJson(Utf8JsonWriter json)
        {
            json.WriteStartObject();
            json.WriteString("networkId", genesis is null ? null : NetworkId.Of(genesis).ToString());
            json.WriteStartArray("nodes");
            foreach (AnnouncedNode node in state.Nodes)
            {
                new FieldReport().Add("name", node.Name).Add("url", node.Url.ToString().TrimEnd('/'))
                    .Add("capacity", node.Capacity).Add("state", StateOf(node)).WriteJson(json);
            }

            json.WriteEndArray();
            json.WriteEndObject();
        }
    }

    private static Command Runs(this Command command, CommandConsole console, Work work)
    {
        command.SetAction(parsed => Network.Gateway.Run(async cancellationToken =>
            console.Write(
                await ClusterAccess.UseAsync(registry => work(registry, parsed, cancellationToken)), parsed.WantsJson())));
        return command;
    }

    private static TimeSpan EpochOf(string text) => Quantity.TryParseDuration(text, out TimeSpan duration) ? duration : TimeSpan.Zero;
}
