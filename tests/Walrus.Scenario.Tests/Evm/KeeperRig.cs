using System.Globalization;
using System.Numerics;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Json;
using Walrus.Client.Ledger;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Evm.Abi;
using Walrus.Evm.Chains;
using Walrus.Evm.Contracts;
using Walrus.Evm.Sending;
using Walrus.Ledger.Evm;
using Walrus.Network.Support.Server;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;
using Walrus.Scenario.Tests.Server;
using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.Evm;

/// <summary>A chain with the contracts, a network with a keeper, and a user who has an account only on the chain.</summary>
internal sealed class KeeperRig : IAsyncDisposable
{
    private const int Shards = 10;

    // The address of the second contract that anvil's first account deploys.
    private static readonly EvmAddress EscrowAddress = EvmAddress.Parse("0xe7f1725e7734ce288f8367e1bb143e90bb3f0512");

    private readonly TemporaryFolder _folder = new();
    private readonly ServerPorts _ports = ServerPorts.Find();
    private readonly TransactionSender _user;

    private KeeperRig(AnvilChain anvil)
    {
        (Anvil, Chain, Proxy) = (anvil, new Chain(anvil.Url, TimeSpan.FromMinutes(1)), new RpcProxy(anvil.Url));
        Link = new TestLink(Proxy.Port);
        Http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{_ports.Gateway}") };
        _user = new TransactionSender(Chain, 31337, EvmKey.Find(AnvilChain.Keys[0])!, SenderOptions.Default, TimeProvider.System);
        File.WriteAllText(PathOf("user.key"), AnvilChain.Keys[0]);
        File.WriteAllText(PathOf("keeper.key"), $"{AnvilChain.Keys[1][2..]}\r\n", System.Text.Encoding.Unicode);
    }

    public static EvmAddress User { get; } = EvmKey.Find(AnvilChain.Keys[0])!.Address;

    public static EvmAddress Keeper { get; } = EvmKey.Find(AnvilChain.Keys[1])!.Address;

    public AnvilChain Anvil { get; }

    public Chain Chain { get; }

    public RpcProxy Proxy { get; }

    public TestLink Link { get; }

    public HttpClient Http { get; }

    public HostedServer? Server { get; private set; }

    public EscrowContract Escrow => new(Chain, EscrowAddress);

    public ProviderFaults Faults => Proxy.Faults;

    /// <summary>The network's time in Unix seconds.</summary>
    public ulong Now => Get<NetworkClock>().GetUnixMilliseconds() / 1000;

    public static async Task<KeeperRig> StartAsync(int slots = 0, string period = "2d", params string[] more) =>
        await StartAsync(await AnvilChain.StartAsync(slots), rig => rig.DeployAsync(period), more);

    public static async Task<KeeperRig> StartAsync(Func<KeeperRig, Task> deploy, params string[] more) =>
        await StartAsync(await AnvilChain.StartAsync(), deploy, more);

    public static async Task<KeeperRig> StartAsync(AnvilChain chain, Func<KeeperRig, Task> deploy, params string[] more)
    {
        KeeperRig rig = new(chain);
        try
        {
            await rig.Proxy.StartAsync();
            rig.Server = await HostedServer.StartAsync(rig.Arguments(more), environment: null);
            await Until("there is a checkpoint", async () => (await rig.Http.GetAsync("/v1/ledger/checkpoint")).IsSuccessStatusCode);
            await deploy(rig);
            await rig.UntilReadyAsync();
            return rig;
        }
        catch
        {
            await rig.DisposeAsync();
            throw;
        }
    }

    public static BlobId IdOf(byte[] blob) =>
        new BlobEncoder(new RedStuffParameters(Shards)).ComputeMetadata(new MemoryBlobSource(blob)).BlobId;

    public static byte[] ContentsOf(params byte[][] blobs) => new RootContents([.. blobs.Select(IdOf)], IsCollection: false).ToBytes();

    public async Task DeployAsync(string period = "2d") =>
        Assert.Equal($"{EscrowAddress}", (await RunAsync("deploy", "--trusting-period", period)).GetProperty("escrow").GetString());

    public async Task RestartAsync(params string[] more)
    {
        await Server!.StopAsync();
        Server = await HostedServer.StartAsync(Arguments(more), environment: null);
    }

    public T Get<T>() where T : notnull => Server!.Services.GetRequiredService<T>();

    /// <summary>Returns the end epoch of a blob's shared copy, or null if it has no shared copy.</summary>
    public uint? FindEnd(byte[] blob) => Get<LedgerReplica>().Read(machine => machine.FindSharedCopy(IdOf(blob))?.Blob.End.Value);

    public async Task<KeeperEndowmentBody?> FindEndowmentAsync(int id)
    {
        using HttpResponseMessage response = await Http.GetAsync($"/v1/evm/endowments/{id}");
        JsonElement body = await response.Content.ReadFromJsonAsync<JsonElement>();
        return response.IsSuccessStatusCode ? ApiJson.Read<KeeperEndowmentBody>(body) : null;
    }

    public string PathOf(string name) => Path.Combine(_folder.Path, name);

    public IEnumerable<string> Arguments(params string[] more) => ServerProcessHandle.Arguments(_ports, PathOf("data"),
    [
        "--nodes", "4", "--shards", $"{Shards}", "--epoch", "1d", "--evm-chain", $"http://127.0.0.1:{Link.Port}/v2/provider-secret",
        "--evm-escrow", $"{EscrowAddress}", "--evm-key", PathOf("keeper.key"), "--evm-poll", "100ms", .. more,
        .. more.Contains("--evm-tokens") ? [] : new[] { "--evm-tokens", "native=1000000000000000000" },
    ]);

    public Task UntilReadyAsync() =>
        Until("the keeper quotes", async () => (await Http.GetAsync("/v1/evm/quote?sizes=1")).IsSuccessStatusCode, Describe);

    /// <summary>The options with which the user signs on this chain.</summary>
    public string[] Options => ["--chain", $"{Anvil.Url}", "--url", $"{Http.BaseAddress}", "--key", PathOf("user.key")];

    public Task<CommandRun> TryAsync(string command, params string[] more) => HostedCommand.RunAsync(
    [
        "evm", command, "--chain", $"{Anvil.Url}", "--url", $"{Http.BaseAddress}", "--json",
        .. command == "status" ? [] : (string[])["--key", PathOf("user.key")],
        .. EvmCommands.ConsentTo(command), .. more,
    ]);

    public async Task<JsonElement> RunAsync(string command, params string[] more)
    {
        CommandRun run = await TryAsync(command, more);
        Assert.True(run.ExitCode == 0, $"{run.Error}{Describe()}");
        return JsonElement.Parse(run.Out);
    }

    public Task<Receipt> SendAsync(ContractCall call) => _user.TransactAsync(call, static _ => { }, CancellationToken.None);

    public async Task<KeeperQuoteBody> QuoteAsync(params byte[][] blobs) => ApiJson.Read<KeeperQuoteBody>(
        await Http.GetFromJsonAsync<JsonElement>($"/v1/evm/quote?sizes={string.Join(',', blobs.Select(static blob => blob.Length))}"));

    /// <summary>Places and pays for an order with the quoted terms, optionally modified.</summary>
    public async Task<Order> OrderAsync(byte[][] blobs, Func<Order, Order>? change = null)
    {
        KeeperQuoteBody quote = await QuoteAsync(blobs);
        Order order = new(
            User, Keeper, default, BigInteger.Parse(quote.Amount, CultureInfo.InvariantCulture), new BlobTree(blobs.Select(IdOf)).Root,
            quote.Size, quote.Until, quote.Deadline);
        order = change?.Invoke(order) ?? order;
        await SendAsync(Escrow.Place(order, ContentsOf(blobs)));
        return order;
    }

    public async Task<KeeperOrderBody?> FindAsync(Order order)
    {
        using HttpResponseMessage answer = await Http.GetAsync($"/v1/evm/orders/{Hex.Of(order.Id)}");
        return answer.IsSuccessStatusCode ? ApiJson.Read<KeeperOrderBody>(await answer.Content.ReadFromJsonAsync<JsonElement>()) : null;
    }

    public Task UntilAsync(Order order, string state) =>
        Until($"the order is {state}", async () => (await FindAsync(order))?.State == state, Describe);

    public async Task<HttpResponseMessage> UploadAsync(Order order, byte[] blob)
    {
        await Until("the order is final", async () => await FindAsync(order) is not null, Describe);
        using ByteArrayContent content = new(blob);
        return await Http.PutAsync($"/v1/evm/orders/{Hex.Of(order.Id)}/blobs", content);
    }

    public async Task<Order> StoreAsync(params byte[][] blobs)
    {
        Order order = await OrderAsync(blobs);
        foreach (byte[] blob in blobs)
            (await UploadAsync(order, blob)).EnsureSuccessStatusCode();
        return order;
    }

    public async Task AdvanceAsync(int epochs)
    {
        for (int moved = 0; moved < epochs; moved++)
            await AdvanceAsync("""{"epochs":1}""");
    }

    /// <summary>Advances the network's clock, and then the chain's clock.</summary>
    public async Task AdvanceAsync(string step) => await Anvil.MoveToAsync(await AdvanceNetworkAsync(step));

    /// <summary>Advances both clocks without mining a block.</summary>
    public async Task IdleAsync(TimeSpan time)
    {
        await Anvil.CallAsync("evm_setTime", Now + (ulong)time.TotalSeconds);
        await AdvanceNetworkAsync($$"""{"seconds":{{(long)time.TotalSeconds}}}""");
    }

    public async Task<DateTimeOffset> AdvanceNetworkAsync(string step)
    {
        using StringContent body = new(step, System.Text.Encoding.UTF8, "application/json");
        using HttpResponseMessage answer = (await Http.PostAsync("/dev/v1/clock/advance", body)).EnsureSuccessStatusCode();
        return (await answer.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("now").GetDateTimeOffset();
    }

    public Task<ulong> CountTransactionsAsync(string block = Chain.Latest) => Chain.GetNonceAsync(Keeper, block, CancellationToken.None);

    public async Task<int> CountEventsAsync(string kind)
    {
        int count = 0;
        for (LedgerEventPage page = new([], 0, 1); page.Next < page.End; count += page.Events.Length)
            page = await new LedgerClient(Http).GetEventsAsync(page.Next, kinds: [kind]);
        return count;
    }

    public Task UntilProblemAsync(string problem, bool isPresent = true) => Until(
        $"{problem} is {(isPresent ? "reported" : "over")}",
        async () => (await Http.GetStringAsync("/health")).Contains(problem, StringComparison.Ordinal) == isPresent, Describe);

    public async ValueTask DisposeAsync()
    {
        if (Server is not null)
            await Server.DisposeAsync();
        await Link.DisposeAsync();
        await Proxy.DisposeAsync();
        await Anvil.DisposeAsync();
        Chain.Dispose();
        Http.Dispose();
        _folder.Dispose();
    }

    public string Describe() => string.Join('\n', Server?.Log ?? []);
}
