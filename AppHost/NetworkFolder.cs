using Walrus.Client.Founding;
using Walrus.Core;
using Walrus.Core.Bcs;
using Walrus.Ledger.Networks;

namespace Walrus.AppHost;

/// <summary>The folder of a network on this machine. The first start founds the network there, and later starts resume it.</summary>
internal static class NetworkFolder
{
    private const long Capacity = 1L << 50;
    private static readonly TimeSpan UsualEpoch = TimeSpan.FromDays(1);

    /// <summary>Ensures that a genesis file exists and matches these settings.</summary>
    /// <exception cref="SettingException">The folder is unusable, or holds a network with other settings.</exception>
    public static void Prepare(NetworkSettings network)
    {
        try
        {
            if (File.Exists(network.GenesisFile))
                RequireSame(BcsFormat.FromBytes<Genesis>(File.ReadAllBytes(network.GenesisFile)), network);
            else
                Found(network);

            // Create the bucket key, which is missing from the folders of older networks.
            if (network.S3Database is not null)
                new KeyRing(network.KeysFolder, seed: null).Buckets();
        }
        catch (Exception unusable)
            when (unusable is IOException or UnauthorizedAccessException or ProtocolException or InvalidDataException)
        {
            throw new SettingException($"Walrus:Data {network.Data}: {unusable.Message}");
        }
    }

    private static void Found(NetworkSettings network)
    {
        Genesis genesis = NetworkFounder.Found(
            new NetworkPlan
            {
                Name = "walrus-aspire",
                Shards = network.Shards,
                Epoch = network.Epoch ?? UsualEpoch,
                NodeUrls = [.. Enumerable.Range(0, network.Nodes).Select(index => new Uri(UrlOf(network, index)))],
                Capacity = Capacity,
                Gateways = network.Gateways,
                OrdersByCommittee = network.Topology == Topology.Operators,
                Development = true,
            },
            new KeyRing(network.KeysFolder, seed: null));
        if (network.Topology == Topology.Operators)
            OperatorTopology.HandOutKeys(network);
        // The write is atomic, because every process trusts the file.
        string unfinished = network.GenesisFile + ".new";
        File.WriteAllBytes(unfinished, BcsFormat.ToBytes(genesis));
        File.Move(unfinished, network.GenesisFile, overwrite: true);
    }

    private static void RequireSame(Genesis genesis, NetworkSettings network)
    {
        bool hasOperators = genesis.Parameters.Contains(new GenesisParameter(GovernedParameter.CommitteeOrdering, 1));
        Require("Topology", Describe(network.Topology == Topology.Operators), Describe(hasOperators));
        Require("Nodes", network.Nodes, genesis.Nodes.Length);
        Require("Shards", network.Shards, genesis.Shards);
        TimeSpan epoch = TimeSpan.FromMilliseconds(genesis.EpochDurationMs);
        Require("Epoch", network.Epoch ?? epoch, epoch);
        Require("NodeBasePort", UrlOf(network, 0), genesis.Nodes[0].Url);

        static string Describe(bool hasOperators) => hasOperators ? "operators" : "a cluster (local, postgres or azure)";

        void Require<T>(string name, T asked, T founded)
        {
            if (!Equals(asked, founded))
                throw new SettingException(
                    $"Walrus:{name}: the network in {network.Data} was founded with {founded}, not {asked}. "
                    + "Use that value, or another folder (Walrus:Data).");
        }
    }

    private static string UrlOf(NetworkSettings network, int node) => $"http://{network.Bind}:{network.NodePort(node)}";
}
