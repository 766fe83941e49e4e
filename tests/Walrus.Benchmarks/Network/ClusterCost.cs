using System.Globalization;
using System.Security.Cryptography;
using Walrus.Benchmarks.S3;
using Walrus.Client.Ledger;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;

namespace Walrus.Benchmarks.Network;

/// <summary>
/// <c>cluster [FIRST PORT] [BASELINE]</c> measures the CPU time for 8 MiB S3 objects, at a gateway and at nodes that run in another
/// process. The networks of 4 and 10 nodes use TLS between the processes. The comparison with a baseline uses cleartext, which every
/// release supports.
/// </summary>
internal static class ClusterCost
{
    private const int Size = 8 << 20, WarmUpRounds = 3, Rounds = 5, Objects = 8, ReadsPerObject = 4;

    private sealed record Layout(string Name, string Program, int Nodes, string[] NodeOptions);

    public static async Task<int> RunAsync(string[] args)
    {
        int? port = args is [string first, ..] ? int.Parse(first, CultureInfo.InvariantCulture) : null;
        string own = SplitNetwork.ThisBuild;
        Console.WriteLine("Processor ms for each MB\n");
        Console.WriteLine("| network | put: gateway | put: a node | get: gateway | get: a node |\n|---|---|---|---|---|");
        await CompareAsync(port, new("4 nodes, TLS", own, 4, ["--node-tls"]), new("10 nodes, TLS", own, 10, ["--node-tls"]));
        if (args is [_, string baseline])
            await CompareAsync(port, new("10 nodes", own, 10, []), new("10 nodes, baseline", baseline, 10, []));
        return 0;
    }

    private static async Task CompareAsync(int? port, Layout first, Layout second)
    {
        DirectoryInfo folder = Directory.CreateTempSubdirectory("walrus-cluster-");
        try
        {
            await using SplitNetwork one = await StartAsync(first, "first"), other = await StartAsync(second, "second");
            using ThinS3Client atOne = await ConnectAsync(one), atOther = await ConnectAsync(other);
            List<double[]> ofOne = [], ofOther = [];
            for (int round = 0; round < WarmUpRounds + Rounds; round++)
            {
                ofOne.Add(await MeasureAsync(one, atOne, first.Nodes, $"round-{round}"));
                ofOther.Add(await MeasureAsync(other, atOther, second.Nodes, $"round-{round}"));
            }

            Print(first, ofOne[WarmUpRounds..]);
            Print(second, ofOther[WarmUpRounds..]);
        }
        finally
        {
            folder.Delete(recursive: true);
        }

        Task<SplitNetwork> StartAsync(Layout layout, string name) => SplitNetwork.StartAsync(
            layout.Program, folder.CreateSubdirectory(name).FullName, layout.Nodes, port, layout.NodeOptions, ["--roles", "gateway,s3"]);
    }

    /// <summary>
    /// Creates an S3 client for the gateway, and funds its account from the faucet because the genesis does not include it.
    /// </summary>
    private static async Task<ThinS3Client> ConnectAsync(SplitNetwork network)
    {
        ThinS3Client s3 = new(S3UnderTest.ReadVariables(network.Gateway.Folder));
        Address account = Address.Parse((await s3.GetStatusAsync()).Account);
        await new FaucetClient(network.Nodes.Gateway).GetWalAsync(account, frost: 1_000_000_000_000);
        return s3;
    }

    private static async Task<double[]> MeasureAsync(SplitNetwork network, ThinS3Client s3, int nodes, string bucket)
    {
        byte[] bytes = RandomNumberGenerator.GetBytes(Size);
        await s3.PutAsync($"/{bucket}");
        double[] put = await CostOfAsync(Objects, index => s3.PutAsync($"/{bucket}/{index}", new ByteArrayContent(bytes)));
        return [.. put, .. await CostOfAsync(Objects * ReadsPerObject, index => s3.ReadAsync($"/{bucket}/{index % Objects}", bytes))];

        async Task<double[]> CostOfAsync(int count, Func<int, Task> send)
        {
            ServerCost atGateway = default;
            ServerCost atNodes = await network.Nodes.MeasureAsync(
                async () => atGateway = await network.Gateway.MeasureAsync(() => Ratios.RepeatAsync(count, inFlight: 1, send)));
            double megabytes = count * (Size / 1e6);
            return [atGateway.Cpu.TotalMilliseconds / megabytes, atNodes.Cpu.TotalMilliseconds / megabytes / nodes];
        }
    }

    private static void Print(Layout layout, List<double[]> rounds)
    {
        IEnumerable<double> medians = rounds[0].Select((_, column) => rounds.Select(round => round[column]).Order().ElementAt(Rounds / 2));
        Console.WriteLine($"| {layout.Name} | {string.Join(" | ", medians.Select(static median => $"{median:F2}"))} |");
    }
}

/// <summary>A gateway and its nodes in two processes. The nodes' process also orders the ledger, which the gateway follows.</summary>
internal sealed record SplitNetwork(ServerUnderTest Gateway, ServerUnderTest Nodes) : IAsyncDisposable
{
    public const int Shards = 301;

    public static string ThisBuild => Path.Combine(AppContext.BaseDirectory, "Walrus.Server.dll");

    public static async Task<SplitNetwork> StartAsync(
        string program, string folder, int nodeCount, int? port, string[] nodeOptions, string[] gatewayOptions)
    {
        ServerUnderTest nodes = await StartOneAsync("nodes", ["--roles", "node,gateway", "--dev", "true", .. nodeOptions]);
        try
        {
            string genesis = Path.Combine(folder, "genesis.bin"), keys = Path.Combine(nodes.Folder, "keys");
            await File.WriteAllBytesAsync(genesis, BcsFormat.ToBytes(await new LedgerClient(nodes.Gateway).GetGenesisAsync()));
            string[] follow = ["--ledger", $"{nodes.Gateway.BaseAddress}", "--genesis", genesis, "--keys", keys];
            return new SplitNetwork(await StartOneAsync("gateway", [.. follow, .. gatewayOptions]), nodes);
        }
        catch
        {
            await nodes.DisposeAsync();
            throw;
        }

        Task<ServerUnderTest> StartOneAsync(string name, string[] options) =>
            ServerUnderTest.StartAsync(program, Path.Combine(folder, name), nodeCount, Shards, port, ["--scrub-rate", "0", .. options]);
    }

    public async ValueTask DisposeAsync()
    {
        await Gateway.DisposeAsync();
        await Nodes.DisposeAsync();
    }
}
