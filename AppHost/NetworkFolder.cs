using Walrus.Core;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Networks;

namespace Walrus.AppHost;

/// <summary>The folder of a network on this machine. The first start founds the network there, and later starts resume it.</summary>
internal static class NetworkFolder
{
    /// <summary>Ensures that a genesis file exists and matches these settings.</summary>
    /// <exception cref="SettingException">The folder is unusable, or holds a network with other settings.</exception>
    public static void Prepare(NetworkSettings network)
    {
        try
        {
            if (network.ReadGenesis() is { } genesis)
                RequireSame(genesis, network);
            else
                Found(network);
        }
        catch (Exception ex)
            when (ex is IOException or UnauthorizedAccessException or ProtocolException or InvalidDataException)
        {
            throw new SettingException($"Walrus:Data {network.Data}: {ex.Message}");
        }
    }

    private static void Found(NetworkSettings network)
    {
        bool hasOperators = network.Topology == Topology.Operators;
        NetworkPlan plan = network.Plan() with { Gateways = network.Gateways, OrdersByCommittee = hasOperators };
        Genesis genesis = network.Found(plan);
        if (hasOperators)
            OperatorTopology.HandOutKeys(network);
        network.WriteGenesis(genesis);
    }

    private static void RequireSame(Genesis genesis, NetworkSettings network)
    {
        bool hasOperators = genesis.Parameters.Contains(new GenesisParameter(GovernedParameter.CommitteeOrdering, 1));
        Require("Topology", Describe(network.Topology == Topology.Operators), Describe(hasOperators));
        Require("Nodes", network.Nodes, genesis.Nodes.Length);
        Require("Shards", network.Shards, genesis.Shards);
        TimeSpan epoch = TimeSpan.FromMilliseconds(genesis.EpochDurationMs);
        Require("Epoch", network.Epoch ?? epoch, epoch);
        Require("NodeBasePort", network.NodeUrl(0), genesis.Nodes[0].Url);

        static string Describe(bool hasOperators) => hasOperators ? "operators" : "a cluster (local, postgres or azure)";

        void Require<T>(string name, T asked, T founded)
        {
            if (!Equals(asked, founded))
                throw new SettingException(
                    $"Walrus:{name}: the network in {network.Data} was founded with {founded}, not {asked}. "
                    + "Use that value, or another folder (Walrus:Data).");
        }
    }
}
