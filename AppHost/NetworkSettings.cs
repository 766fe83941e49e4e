using System.Globalization;
using System.Net;
using Microsoft.Extensions.Configuration;
using Walrus.Client.Text;

namespace Walrus.AppHost;

/// <summary>Where the processes find each other and keep the ledger.</summary>
internal enum Topology
{
    /// <summary>In files on this machine.</summary>
    Local,

    /// <summary>In a PostgreSQL database.</summary>
    Postgres,

    /// <summary>In Azure storage.</summary>
    Azure,

    /// <summary>Nowhere in common: each operator keeps its own copy, and the committee orders it.</summary>
    Operators,
}

/// <summary>
/// The network's settings: section Walrus of appsettings.json, environment variables <c>Walrus__Nodes</c> …, or <c>--Walrus:Nodes=…</c>.
/// </summary>
internal sealed record NetworkSettings
{
    private const int PortsPerOperator = 10;

    /// <summary>Where the processes find each other and keep the ledger.</summary>
    public required Topology Topology { get; init; }

    /// <summary>Storage nodes, each a process.</summary>
    public required int Nodes { get; init; }

    /// <summary>Shards of the network.</summary>
    public required int Shards { get; init; }

    /// <summary>Epoch duration; null when not asked for: then a day for a new network, and for others what they have.</summary>
    public required TimeSpan? Epoch { get; init; }

    /// <summary>Port of publisher, aggregator and ledger API.</summary>
    public required int GatewayPort { get; init; }

    /// <summary>Port of the network's dashboard.</summary>
    public required int DashboardPort { get; init; }

    /// <summary>Port of S3; null: a free one.</summary>
    public int? S3Port { get; init; }

    /// <summary>Name of the connection string of the PostgreSQL database for S3's names; null when there is none, and so no S3.</summary>
    public string? S3Database { get; init; }

    /// <summary>Port of storage node 0.</summary>
    public required int NodeBasePort { get; init; }

    /// <summary>Address of all listeners.</summary>
    public required string Bind { get; init; }

    /// <summary>Folder of everything that the network keeps; in a container, where the volume is.</summary>
    public required string Data { get; init; }

    /// <summary>Container image of the server, for publishing.</summary>
    public required string Image { get; init; }

    /// <summary>Whether the processes are containers, which found their cluster from a secret.</summary>
    public bool IsPublished { get; init; }

    /// <summary>Whether a published gateway stores without a token.</summary>
    public bool HasOpenGateway { get; init; }

    public string GenesisFile => In("genesis.bin");

    public string KeysFolder => In("keys");

    // The folder of a container is named on any system.
    public string In(string name) => $"{Data}/{name}";

    /// <summary>Each independent operator has a gateway; a cluster has one.</summary>
    public int Gateways => Topology == Topology.Operators ? Nodes : 1;

    public int NodePort(int index) => NodeBasePort + index;

    public (int Gateway, int Dashboard) PortsOfGateway(int index) =>
        (GatewayPort + PortsPerOperator * index, DashboardPort + PortsPerOperator * index);

    /// <summary>Reads the settings. A published deployment runs on many machines, in folders of their own.</summary>
    /// <exception cref="SettingException">A value cannot be used.</exception>
    public static NetworkSettings Read(IDistributedApplicationBuilder builder)
    {
        IConfigurationSection section = builder.Configuration.GetSection("Walrus");
        bool isPublished = builder.ExecutionContext.IsPublishMode;
        Topology topology = TopologyOf(section, isPublished ? Topology.Postgres : Topology.Local);
        if (isPublished && topology is Topology.Local or Topology.Operators)
            throw new SettingException($"Walrus:Topology {section["Topology"]} cannot be published. Expected postgres or azure.");
        int nodes = Number(section, "Nodes", 4, 1, 150);
        // On Kubernetes, the chart's default applies, which allows larger blobs.
        int usualShards = isPublished && section["Target"] == "kubernetes" ? 301 : 100;
        int lastPort = 65535 - (topology == Topology.Operators ? PortsPerOperator * (nodes - 1) : 0);
        bool hasS3Database = isPublished ? topology == Topology.Azure : builder.Configuration.GetConnectionString("s3db") is not null;
        NetworkSettings settings = new()
        {
            Topology = topology,
            IsPublished = isPublished,
            HasOpenGateway = Flag(section, "OpenGateway"),
            Nodes = nodes,
            Shards = Number(section, "Shards", usualShards, 4, 1000),
            Epoch = EpochOf(section),
            GatewayPort = Number(section, "GatewayPort", 31415, 1, lastPort),
            DashboardPort = Number(section, "DashboardPort", 31416, 1, lastPort),
            // A network with another gateway port may run beside one that has the usual ports.
            S3Port = !isPublished && section["S3Port"] is null && section["GatewayPort"] is not null
                ? null
                : Number(section, "S3Port", 31417, 1, 65535),
            S3Database = topology == Topology.Operators ? null : hasS3Database ? "s3db" : topology == Topology.Postgres ? "walrusdb" : null,
            NodeBasePort = Number(section, "NodeBasePort", 9185, 1, 65535 - 150),
            Bind = AddressOf(section, isPublished ? "0.0.0.0" : "127.0.0.1"),
            // The user of the image owns this folder, and so a new volume that is mounted there.
            Data = isPublished ? "/home/app" : Path.GetFullPath(section["Data"] ?? Path.Combine(builder.AppHostDirectory, "data")),
            Image = section["Image"] ?? $"walrus-server:{typeof(NetworkSettings).Assembly.GetName().Version!.ToString(3)}",
        };
        return settings.Nodes <= settings.Shards
            ? settings
            : throw new SettingException($"Walrus:Nodes {settings.Nodes}: there are only {settings.Shards} shards (Walrus:Shards).");
    }

    private static Topology TopologyOf(IConfigurationSection section, Topology usual) => section["Topology"] is not { } text
        ? usual
        : Enum.TryParse(text, ignoreCase: true, out Topology topology) && !char.IsAsciiDigit(text[0])
            ? topology
            : throw Invalid("Topology", text, "local, postgres, azure or operators");

    private static string AddressOf(IConfigurationSection section, string usual) => section["Bind"] is not { } text
        ? usual
        : IPAddress.TryParse(text, out _) ? text : throw Invalid("Bind", text, "an IP address of this machine");

    private static TimeSpan? EpochOf(IConfigurationSection section)
    {
        if (section["Epoch"] is not { } text)
            return null;
        return Quantity.TryParseDuration(text, out TimeSpan epoch) && epoch >= TimeSpan.FromMilliseconds(500)
            ? epoch
            : throw Invalid("Epoch", text, "a duration of at least 500ms, such as 60s or 1h");
    }

    private static bool Flag(IConfigurationSection section, string name) =>
        bool.TryParse(section[name] ?? "false", out bool isSet) ? isSet : throw Invalid(name, section[name]!, "true or false");

    private static int Number(IConfigurationSection section, string name, int usual, int min, int max)
    {
        if (section[name] is not { } text)
            return usual;
        return int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int number) && number >= min && number <= max
            ? number
            : throw Invalid(name, text, $"a number from {min} to {max}");
    }

    public static SettingException Invalid(string name, string value, string expected) =>
        new($"Invalid value '{value}' for Walrus:{name}: expected {expected}.");
}
