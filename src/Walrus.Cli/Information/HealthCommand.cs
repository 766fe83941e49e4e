using System.CommandLine;
using Walrus.Cli.Network;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.Ledger;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;

namespace Walrus.Cli.Information;

/// <summary><c>walrus health</c>: shows the health that each storage node reports.</summary>
internal static class HealthCommand
{
    private static readonly TimeSpan NodeTimeout = TimeSpan.FromSeconds(5);

    private static readonly Dictionary<string, Func<NodeHealthReport, string?>> Orders = new(StringComparer.Ordinal)
    {
        ["status"] = static node => node.Status,
        ["name"] = static node => node.Name,
        ["id"] = static node => node.Id,
        ["url"] = static node => node.Url.ToString(),
    };

    public static Command Create(CommandConsole console)
    {
        Option<string[]> ids = new Option<string[]>("--node-ids", "--node-id")
        {
            Description = "Ask these nodes of the committee.",
            HelpName = "ID",
            AllowMultipleArgumentsPerToken = true,
        }.AcceptObjectIds();
        Option<string[]> urls = new Option<string[]>("--node-urls", "--node-url")
        {
            Description = "Ask the nodes at these URLs.",
            HelpName = "URL",
            AllowMultipleArgumentsPerToken = true,
        }.Accept(static text => NetworkOptions.Find(text) is not null, "a URL that begins with http:// or https://");
        Option<string> committee = Flag.Create("--committee", "Ask all nodes of the committee; this is the default.");
        Option<string> active = Flag.Create("--active-set", "Ask the nodes of the next committee as well, once it is chosen.");
        Option<string> detail = Flag.Create("--detail", "List the shards of each node.");
        Option<string> order = new Option<string>("--sort-by")
        {
            Description = $"Order of the nodes: {string.Join(", ", Orders.Keys)}; name if not given.",
            HelpName = "FIELD",
        }.Accept(Orders.ContainsKey, string.Join(", ", Orders.Keys));
        Option<string> descending = Flag.Create("--desc", "Reverse the order.");
        Option<string> atOnce =
            NumberOption.Create("--concurrent-requests", "N", "Number of nodes to ask at a time; 60 if not given.", 1, 1000);
        Command command =
            new("health", "Shows the health of the storage nodes.") { ids, urls, committee, active, detail, order, descending, atOnce };
        command.Validators.Add(result =>
        {
            if (new Option[] { ids, urls, committee, active }.Count(option => result.GetResult(option) is not null) > 1)
                result.AddError($"Use only one of {ids.Name}, {urls.Name}, {committee.Name} and {active.Name}.");
        });
        return command.Asks(console, async (gateway, parsed, cancellationToken) =>
        {
            NetworkDetails network = await gateway.Ledger.GetDetailsAsync(cancellationToken);
            IReadOnlyList<Target> wanted = parsed.Has(active)
                ? ListActive(network)
                : Choose(network.Info, parsed.GetValue(ids) ?? [], parsed.GetValue(urls) ?? []);
            using NodeConnections nodes = new(console, network.Info, NodeTimeout);
            NodeHealthReport[] reports =
                await QueryAsync(wanted, nodes.Clients, parsed.Has(detail), (int)parsed.Number(atOnce, 60), cancellationToken);
            reports = [.. reports.OrderBy(Orders[parsed.GetValue(order) ?? "name"], StringComparer.OrdinalIgnoreCase)];
            if (parsed.Has(descending))
                Array.Reverse(reports);
            return ToReport(reports, network.Info, parsed.Has(detail));
        });
    }

    private static IReadOnlyList<Target> ListActive(NetworkDetails network) =>
        [.. network.Members.Concat(network.NextMembers ?? []).Select(static node => node.Member).DistinctBy(static member => member.Node)
            .Select(static member => new Target(member, member.Url))];

    private static IReadOnlyList<Target> Choose(LedgerInfo network, string[] ids, string[] urls)
    {
        if (urls.Length > 0)
            return [.. urls.Select(url => new Target(network.Members.FirstOrDefault(member => member.Url == new Uri(url)), new Uri(url)))];
        if (ids.Length == 0)
            return [.. network.Members.Select(static member => new Target(member, member.Url))];
        return [.. ids.Select(id => network.Members.FirstOrDefault(member => member.Node == ObjectId.Parse(id)) is { } member
            ? new Target(member, member.Url)
            : throw new CommandFailedException(
                $"Node {id} is not in the committee of epoch {network.Epoch}.", "`walrus info committee` lists the nodes that are."))];
    }

    private static async Task<NodeHealthReport[]> QueryAsync(
        IReadOnlyList<Target> wanted, StorageNodeClients nodes, bool detailed, int atOnce, CancellationToken cancellationToken)
    {
        NodeHealthReport[] reports = new NodeHealthReport[wanted.Count];
        ParallelOptions options = new() { MaxDegreeOfParallelism = atOnce, CancellationToken = cancellationToken };
        await Parallel.ForAsync(0, wanted.Count, options, async (index, stop) =>
            reports[index] = await NodeHealthReport.QueryAsync(wanted[index].Member, wanted[index].Url, nodes, detailed, stop));
        return reports;
    }

    private static Report ToReport(NodeHealthReport[] reports, LedgerInfo network, bool detailed) => new(
        output =>
        {
            TextTable table = new("NAME", "STATUS", "SHARDS", "READY", "EPOCH", "URL");
            foreach (NodeHealthReport node in reports)
            {
                ShardStatusSummary? shards = node.Health?.ShardSummary;
                table.Add(
                    node.Name ?? "", node.Status, $"{shards?.Owned}", $"{shards?.Ready}",
                    $"{node.Health?.Epoch}", node.Url.ToString().TrimEnd('/'));
            }

            table.WriteTo(output);
            foreach (string refusal in reports.Select(static node => node.Refusal).OfType<string>())
                output.WriteLine(refusal);
            if (detailed)
                WriteShards(output, reports);
        },
        json =>
        {
            json.WriteStartObject();
            json.WriteStartArray("healthInfo");
            foreach (NodeHealthReport node in reports)
                node.WriteJson(json);
            json.WriteEndArray();
            json.WriteNumber("latestSeq", network.HeadHeight);
            json.WriteEndObject();
        });

    private static void WriteShards(TextWriter output, NodeHealthReport[] reports)
    {
        output.WriteLine();
        TextTable table = new("NAME", "SHARD", "STATUS");
        foreach (NodeHealthReport node in reports)
        {
            foreach (ShardHealth shard in node.Health?.ShardDetail?.Owned ?? [])
                table.Add(node.Name ?? "", $"{shard.Shard}", $"{shard.Status}");
        }

        table.WriteTo(output);
    }

    /// <summary>A node to query. The member is null if no committee member has that URL.</summary>
    private sealed record Target(LedgerMember? Member, Uri Url);
}
