namespace Walrus.AppHost.Tests;

public sealed class NetworkFolderTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    private NetworkSettings Settings => new()
    {
        Topology = Topology.Local,
        Nodes = 4,
        Shards = 10,
        Epoch = TimeSpan.FromHours(1),
        GatewayPort = 1,
        DashboardPort = 3,
        NodeBasePort = 2,
        Bind = "127.0.0.1",
        Data = _folder.Path,
        Image = "",
    };

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_second_start_reuses_the_existing_genesis()
    {
        NetworkFolder.Prepare(Settings);
        byte[] genesis = File.ReadAllBytes(Settings.GenesisFile);
        NetworkFolder.Prepare(Settings with { GatewayPort = 3, Epoch = null });
        Assert.Equal(genesis, File.ReadAllBytes(Settings.GenesisFile));
    }

    [Fact]
    public void Each_operator_gets_its_own_keys_and_no_others()
    {
        NetworkSettings network = Settings with { Topology = Topology.Operators };
        NetworkFolder.Prepare(network);
        NetworkFolder.Prepare(network);

        Assert.Equal(
            ["development.account.key", "gateway.account.key", "node-0.account.key", "node-0.protocol.key"], KeysIn("operator-0/keys"));
        Assert.Equal(
            ["development.account.key", "gateway-3.account.key", "node-3.account.key", "node-3.protocol.key"], KeysIn("operator-3/keys"));
        Assert.Equal(["buckets.key", "development.account.key", "treasury.account.key"], KeysIn("keys"));
        Assert.StartsWith("Walrus:Topology", Refuse(Settings), StringComparison.Ordinal);

        string[] KeysIn(string folder) =>
            [.. new DirectoryInfo(network.In(folder)).GetFiles("*.key").Select(static file => file.Name).Order(StringComparer.Ordinal)];
    }

    [Fact]
    public void A_lost_bucket_key_is_not_replaced()
    {
        string file = Path.Combine(Settings.KeysFolder, "buckets.key");
        NetworkFolder.Prepare(Settings);
        File.Delete(file);
        NetworkFolder.Prepare(Settings);
        Assert.False(File.Exists(file));
    }

    [Fact]
    public void Settings_that_differ_from_the_genesis_are_rejected_with_their_name()
    {
        NetworkFolder.Prepare(Settings);
        Assert.StartsWith("Walrus:Nodes", Refuse(Settings with { Nodes = 5 }), StringComparison.Ordinal);
        Assert.StartsWith("Walrus:Topology", Refuse(Settings with { Topology = Topology.Operators }), StringComparison.Ordinal);
        Assert.StartsWith("Walrus:Shards", Refuse(Settings with { Shards = 11 }), StringComparison.Ordinal);
        Assert.StartsWith("Walrus:Epoch", Refuse(Settings with { Epoch = TimeSpan.FromHours(2) }), StringComparison.Ordinal);
        Assert.StartsWith("Walrus:NodeBasePort", Refuse(Settings with { NodeBasePort = 3 }), StringComparison.Ordinal);
    }

    [Fact]
    public void A_corrupt_genesis_or_a_data_path_that_is_a_file_is_rejected()
    {
        NetworkFolder.Prepare(Settings);
        File.WriteAllText(Settings.GenesisFile, "nonsense");
        Assert.Contains(_folder.Path, Refuse(Settings), StringComparison.Ordinal);
        Assert.Contains(Settings.GenesisFile, Refuse(Settings with { Data = Settings.GenesisFile }), StringComparison.Ordinal);
    }

    private static string Refuse(NetworkSettings settings) =>
        Assert.Throws<SettingException>(() => NetworkFolder.Prepare(settings)).Message;
}
