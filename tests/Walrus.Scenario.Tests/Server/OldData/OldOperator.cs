namespace Walrus.Scenario.Tests.Server.OldData;

/// <summary>One operator of a recorded committee, with its folders and options as <c>docs/operators.md</c> sets them up.</summary>
internal sealed class OldOperator(OldNetwork network, string name, int nodePort)
{
    private static readonly string[] Names = ["alice", "bob", "carol", "dave"];

    public string Name => name;

    public string Keys => Path.Combine(network.Root, name, "keys");

    public string Data => Path.Combine(network.Root, name, "data");

    public string PublicFile => Path.Combine(network.Root, name, $"{name}.json");

    public string NodeUrl => $"https://127.0.0.1:{nodePort}";

    public int GatewayPort { get; } = FreePorts.Take();

    public string[] Arguments =>
    [
        "--roles", "node,gateway", "--genesis", network.GenesisFile, "--keys", Keys, "--data", Data, "--gateway-port", $"{GatewayPort}",
        "--node-name", name, "--node-port", $"{nodePort}", "--public-url", NodeUrl, "--node-tls", "true",
    ];

    public static OldOperator[] AllOf(OldNetwork network) =>
        [.. Names.Select((each, index) => new OldOperator(network, each, network.NodePort + index))];
}
