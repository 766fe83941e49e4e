using System.Diagnostics;
using System.Globalization;
using System.Text;
using System.Text.Json;

namespace Walrus.Support.Servers;

/// <summary>
/// A private Ethereum chain on loopback. Each transaction is mined immediately, and by default its block is final at once.
/// </summary>
public sealed class AnvilChain(Process process, int port) : IAsyncDisposable
{
    private readonly HttpClient _http = new();

    /// <summary>The well-known private keys of the accounts that anvil funds.</summary>
    public static IReadOnlyList<string> Keys { get; } =
    [
        "0xac0974bec39a17e36ba4a6b4d238ff944bacb478cbed5efcae784d7bf4f2ff80",
        "0x59c6995e998f97a5a0044966f0945389dc9e86dae88c7a8412f4603b6b78690d",
        "0x5de4111afa1a4b94908f83103eb1f1706367c2e68ca870fc3fb9a804cdab365a",
    ];

    public int Port => port;

    public Uri Url { get; } = new($"http://127.0.0.1:{port}");

    /// <summary>Starts a chain on which a block becomes final after two times <paramref name="slots"/> further blocks.</summary>
    public static async Task<AnvilChain> StartAsync(int slots = 0, string hardfork = "osaka")
    {
        Needs.Check(Tool.Anvil);
        string packages = Path.Combine(Repository.Root, "contracts", "node_modules", "@foundry-rs");
        IEnumerable<string> folders = Directory.Exists(packages) ? Directory.EnumerateDirectories(packages, "anvil-*") : [];
        string program = ServerProcess.Find("anvil", "anvil", folders.Select(static folder => Path.Combine(folder, "bin")));
        int port = FreePorts.Take();
        string[] arguments =
        [
            "--host", "127.0.0.1", "--port", port.ToString(CultureInfo.InvariantCulture), "--hardfork", hardfork, "--enable-tx-gas-limit",
            "--slots-in-an-epoch", slots.ToString(CultureInfo.InvariantCulture),
        ];
        return new AnvilChain(await ServerProcess.StartAsync(program, arguments, listens: "Listening on"), port);
    }

    /// <summary>Calls a JSON-RPC method, and fails the test if it returns an error.</summary>
    public async Task<JsonElement> CallAsync(string method, params object[] parameters)
    {
        string request = JsonSerializer.Serialize(new { jsonrpc = "2.0", id = 1, method, @params = parameters });
        using StringContent content = new(request, Encoding.UTF8, "application/json");
        using HttpResponseMessage response = await _http.PostAsync(Url, content);
        var answer = JsonElement.Parse(await response.Content.ReadAsStringAsync());
        Assert.False(answer.TryGetProperty("error", out _), $"{method}: {answer}");
        return answer.GetProperty("result");
    }

    /// <summary>Sets the chain's clock and mines a block. The clock keeps running from that time.</summary>
    public async Task MoveToAsync(DateTimeOffset time)
    {
        await CallAsync("evm_setTime", time.ToUnixTimeSeconds());
        await CallAsync("evm_mine");
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        await ServerProcess.KillAsync(process);
    }
}
