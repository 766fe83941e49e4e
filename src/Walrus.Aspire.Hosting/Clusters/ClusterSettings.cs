using System.Net;
using Walrus.Core.Bcs;
using Walrus.Core.Files;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Networks;

namespace Aspire.Hosting;

/// <summary>
/// The size, the addresses and the folder of a network of processes. On this machine, the first start founds the network in that folder,
/// and later starts resume it.
/// </summary>
internal record ClusterSettings
{
    private const long Capacity = 1L << 50;
    private static readonly TimeSpan UsualEpoch = TimeSpan.FromDays(1);

    /// <summary>The number of storage nodes. Each node runs in its own process.</summary>
    public required int Nodes { get; init; }

    /// <summary>The number of shards.</summary>
    public required int Shards { get; init; }

    /// <summary>The epoch duration. If null, a new network uses one day, and an existing network keeps its duration.</summary>
    public required TimeSpan? Epoch { get; init; }

    /// <summary>The port of storage node 0.</summary>
    public required int NodeBasePort { get; init; }

    /// <summary>The address that all listeners bind to.</summary>
    public required string Bind { get; init; }

    /// <summary>The folder for all of the network's data. In a container, it is on the volume.</summary>
    public required string Data { get; init; }

    public string GenesisFile => In("genesis.bin");

    public string KeysFolder => In("keys");

    // Always use a forward slash, because any operating system may publish a path for a container.
    public string In(string name) => $"{Data}/{name}";

    public int NodePort(int index) => NodeBasePort + index;

    public string NodeUrl(int index) => $"http://{new IPEndPoint(IPAddress.Parse(Bind), NodePort(index))}";

    /// <summary>Returns the genesis in the folder, or null if no network has been founded there.</summary>
    public Genesis? ReadGenesis() => File.Exists(GenesisFile) ? BcsFormat.FromBytes<Genesis>(File.ReadAllBytes(GenesisFile)) : null;

    public NetworkPlan Plan() => new()
    {
        Name = "walrus-aspire",
        Shards = Shards,
        Epoch = Epoch ?? UsualEpoch,
        NodeUrls = [.. Enumerable.Range(0, Nodes).Select(index => new Uri(NodeUrl(index)))],
        Capacity = Capacity,
        Development = true,
    };

    /// <summary>Writes the keys of a new network, and returns its genesis.</summary>
    public Genesis Found(NetworkPlan plan) => NetworkFounder.Found(plan, new KeyRing(KeysFolder, seed: null));

    /// <summary>Writes the genesis file atomically, because every process trusts it.</summary>
    public void WriteGenesis(Genesis genesis)
    {
        string draft = GenesisFile + ".new";
        File.Delete(draft);
        DurableFile.Create(draft, BcsFormat.ToBytes(genesis));
        File.Move(draft, GenesisFile, overwrite: true);
        DurableFile.SyncFolder(Data);
    }
}
