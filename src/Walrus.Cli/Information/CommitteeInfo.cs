using System.Collections.Immutable;
using System.Text.Json;
using Walrus.Cli.Network;
using Walrus.Cli.Output;
using Walrus.Client.Ledger;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;

namespace Walrus.Cli.Information;

/// <summary>The info sections that list the storage nodes and show how many of them may fail.</summary>
internal static class CommitteeInfo
{
    public static readonly InfoSection Section = new(
        "committee",
        "committeeInfo",
        static (output, network) =>
        {
            TextTable table = new("NAME", "SHARDS", "STAKE", "URL", "NODE ID");
            foreach (MemberDetails node in network.Members.OrderBy(static node => node.Member.Name, StringComparer.OrdinalIgnoreCase))
                table.Add(
                    node.Member.Name, $"{node.Member.Shards.Length}", HumanText.Wal(node.Stake),
                    node.Member.Url.ToString().TrimEnd('/'), node.Member.Node.ToString());
            table.WriteTo(output);
        },
        WriteJson);

    public static readonly InfoSection Faults = new(
        "bft",
        "bftInfo",
        static (output, network) =>
        {
            RedStuffParameters parameters = Gateway.ParametersOf(network.Info);
            (int nodes, int shards) = FewestAbove(parameters.MaxFaulty, network.Members);
            new FieldReport()
                .Add("faulty shards tolerated", parameters.MaxFaulty)
                .Add("shards in a quorum", 2 * parameters.MaxFaulty + 1)
                .Add("fewest nodes with more than that", $"{nodes}, with {shards} shards")
                .WriteText(output);
        },
        static (json, network) =>
        {
            RedStuffParameters parameters = Gateway.ParametersOf(network.Info);
            (int nodes, int shards) = FewestAbove(parameters.MaxFaulty, network.Members);
            new FieldReport()
                .Add("maxFaultyShards", parameters.MaxFaulty)
                .Add("minCorrectShards", parameters.Shards - parameters.MaxFaulty)
                .Add("quorumThreshold", 2 * parameters.MaxFaulty + 1)
                .Add("minNodesAbove", nodes)
                .Add("shardsAbove", shards)
                .WriteFields(json);
        });

    /// <summary>Returns the number of bytes that the network stores for a blob in addition to its slivers.</summary>
    public static long MetadataSize(RedStuffParameters parameters) =>
        parameters.EncodedLength(0)
        - (long)parameters.Shards * (parameters.PrimarySymbols + parameters.SecondarySymbols) * parameters.SymbolSize(0);

    private static void WriteJson(Utf8JsonWriter json, NetworkDetails network)
    {
        RedStuffParameters parameters = Gateway.ParametersOf(network.Info);
        new FieldReport()
            .Add("nShards", parameters.Shards)
            .Add("nPrimarySourceSymbols", parameters.PrimarySymbols)
            .Add("nSecondarySourceSymbols", parameters.SecondarySymbols)
            .Add("maxSliverSize", parameters.SliverLength(Axis.Primary, parameters.MaxBlobSize))
            .Add("metadataStorageSize", MetadataSize(parameters))
            .Add("maxEncodedBlobSize", parameters.EncodedLength(parameters.MaxBlobSize))
            .WriteFields(json);
        json.WritePropertyName("storageNodes");
        WriteNodes(json, network.Members);
        json.WritePropertyName("nextStorageNodes");
        if (network.NextMembers is { } next)
            WriteNodes(json, next);
        else
            json.WriteNullValue();
    }

    private static void WriteNodes(Utf8JsonWriter json, ImmutableArray<MemberDetails> nodes)
    {
        json.WriteStartArray();
        foreach (MemberDetails node in nodes)
        {
            json.WriteStartObject();
            json.WriteString("name", node.Member.Name);
            json.WriteString("networkAddress", node.Member.Url.Authority);
            json.WriteBase64String("publicKey", node.PublicKey.Span);
            json.WriteNumber("nShards", node.Member.Shards.Length);
            json.WriteStartArray("shardIds");
            foreach (ShardIndex shard in node.Member.Shards)
                json.WriteNumberValue(shard.Value);
            json.WriteEndArray();
            json.WriteString("nodeId", node.Member.Node.ToString());
            json.WriteNumber("stake", node.Stake);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    /// <summary>
    /// Returns the smallest number of nodes that together hold more than the given number of shards, and their total shards.
    /// </summary>
    private static (int Nodes, int Shards) FewestAbove(int faulty, ImmutableArray<MemberDetails> nodes)
    {
        int count = 0, shards = 0;
        foreach (int weight in nodes.Select(static node => node.Member.Shards.Length).OrderDescending().TakeWhile(_ => shards <= faulty))
        {
            shards += weight;
            count++;
        }

        return (count, shards);
    }
}
