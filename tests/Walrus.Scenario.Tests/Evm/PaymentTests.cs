using System.Diagnostics;
using System.Text.Json;
using Walrus.Cli.Evm;
using Walrus.Core.Identifiers;
using Walrus.Evm.Abi;
using Walrus.Evm.Chains;
using Walrus.Evm.Contracts;
using Walrus.Scenario.Tests.Server;

namespace Walrus.Scenario.Tests.Evm;

/// <summary>Tests the checks that a command makes before it pays, and the failures that it tolerates afterwards.</summary>
public sealed class PaymentTests
{
    // Like USDT, this token's functions return nothing, and an allowance can be changed only from or to zero.
    private const string StrictToken = """
        contract Token {
            mapping(address => uint256) public balanceOf;
            mapping(address => mapping(address => uint256)) public allowance;

            function approve(address spender, uint256 amount) external {
                require(amount == 0 || allowance[msg.sender][spender] == 0);
                allowance[msg.sender][spender] = amount;
            }

            function transferFrom(address from, address to, uint256 amount) external {
                allowance[from][msg.sender] -= amount;
                balanceOf[to] += amount;
            }
        }
        """;

    [Theory]
    [InlineData("0", "0 ETH")]
    [InlineData("1", "0.000000000000000001 ETH")]
    [InlineData("12340000000000001", "0.01235 ETH")]
    [InlineData("0.99999ETH", "1 ETH")]
    [InlineData("100 eth", "100 ETH")]
    [InlineData("0.5", null)]
    [InlineData("-1ETH", null)]
    [InlineData("ETH", null)]
    [InlineData("0.0000000000000000001ETH", null)]
    public void Amounts_are_parsed_exactly_and_displayed_rounded_up(string text, string? shown) =>
        Assert.Equal(shown, Money.FindAmount(text) is { } amount ? $"{new Money(amount, default)}" : null);

    [Fact, Needs(Tool.Anvil)]
    public async Task No_transaction_is_sent_for_a_useless_oversized_or_unsafe_payment()
    {
        await using KeeperRig rig = await KeeperRig.StartAsync();
        string file = rig.WriteFile(), genesis = rig.PathOf("genesis.json");
        string order = (await rig.RunAsync("order", file)).Text("order");
        await File.WriteAllBytesAsync(genesis, await rig.Http.GetByteArrayAsync("/v1/ledger/genesis"));
        string unserved = (await rig.RunAsync("deploy", "--trusting-period", "100d")).Text("escrow");
        string[] many =
            [.. Enumerable.Range(0, 4001).Select(static number => $"--blob-id={new BlobId(AbiValue.WordOf(number).ToArray())}")];
        await rig.RefusesAsync("--for 16d", "endow", file, "--for", "3d");
        await rig.RunAsync("endow", file, "--for", "16d", "--genesis", genesis, "--max-amount", "100ETH");

        ulong sent = await rig.CountUserTransactionsAsync();
        CommandRun unlimited = await HostedCommand.RunAsync(["evm", "order", file, .. rig.Options]);
        Assert.Contains("Set a limit with --max-amount", unlimited.Error, StringComparison.Ordinal);
        Assert.Equal((1, sent), (unlimited.ExitCode, await rig.CountUserTransactionsAsync()));

        await BothRefuseAsync("at most 4000 blobs", many);
        await BothRefuseAsync("above --max-amount", file, "--max-amount", "1");
        await BothRefuseAsync("keeper uses the escrow", file, "--escrow", unserved);

        await ReplaceCommitteeAsync(rig, rig.Escrow);
        await BothRefuseAsync("a committee that the network did not have", file, "--genesis", genesis);

        await rig.SkipOnChainAsync(days: 3);
        await BothRefuseAsync("is frozen", file);
        await rig.RefusesAsync("is frozen", "endow", "--endowment", "1", "--for", "1y");
        await rig.RunAsync("order", file, "--resume", order);

        await ReplaceCommitteeAsync(rig, new EscrowContract(rig.Chain, EvmAddress.Parse(unserved)));
        await rig.RefusesAsync("a committee that the network did not have", "move", "--endowment", "1", "--to", unserved);

        async Task BothRefuseAsync(string reason, params string[] arguments)
        {
            await rig.RefusesAsync(reason, "order", arguments);
            await rig.RefusesAsync(reason, "endow", ["--for", "1y", .. arguments]);
        }
    }

    [Fact, Needs(Tool.Anvil)]
    public async Task Requests_that_fail_after_a_payment_do_not_fail_the_command()
    {
        await using KeeperRig rig = await KeeperRig.StartAsync();
        await using RpcProxy proxy = new(rig.Anvil.Url);
        await proxy.StartAsync();
        HashSet<string> failing = [];
        proxy.Before = (method, _) =>
        {
            if (method == "eth_sendRawTransaction")
                failing.UnionWith(["eth_getTransactionReceipt", "eth_call", "eth_getBlockByNumber"]);
            return Task.FromResult(failing.Remove(method) ? "header not found" : null);
        };
        string file = rig.WriteFile();

        Assert.Matches(@"(?s)costs [\d.]+ ETH.*Order 0x\w{64} is paid\. Waiting for block \d+", await PayOnceAsync("order", file));
        Assert.Contains("Endowment 1 was created", await PayOnceAsync("endow", file, "--for", "1y"), StringComparison.Ordinal);

        async Task<string> PayOnceAsync(params string[] command)
        {
            ulong sent = await rig.CountUserTransactionsAsync();
            failing.Clear();
            CommandRun run = await HostedCommand.RunAsync(
            [
                "evm", .. command, "--chain", $"http://127.0.0.1:{proxy.Port}", "--url", $"{rig.Http.BaseAddress}",
                "--key", rig.PathOf("user.key"), "--max-amount", "100ETH",
            ]);
            Assert.True(run.ExitCode == 0, run.Error);
            Assert.DoesNotContain("eth_call", failing);
            Assert.Equal(sent + 1, await rig.CountUserTransactionsAsync());
            return run.Error;
        }
    }

    [Fact, Suite(Suite.Contracts), Needs(Tool.Anvil)]
    public async Task An_allowance_left_by_a_failed_payment_is_reused_or_reset()
    {
        await using KeeperRig rig = await KeeperRig.StartAsync();
        EvmAddress token = (await rig.SendAsync(new ContractCall("token", To: null, await CompileTokenAsync()))).Contract!.Value;
        Endowment terms = new(KeeperRig.User, KeeperRig.User, token, Root: default, Size: 1, RatePerDay: 1, Notice: 0, PaidUntil: 0, 0);
        await rig.SendAsync(rig.Escrow.Endow(terms, []));
        await rig.RefusesAsync("is in ETH", "endow", "--endowment", "1", "--for", "100d", "--max-amount", "1ETH");

        foreach ((int left, ulong transactions) in ((int, ulong)[])[(0, 2), (99, 3), (100, 1)])
        {
            await rig.SendAsync(rig.Escrow.Approve(token, left));
            ulong sent = await rig.CountUserTransactionsAsync();
            await rig.RunAsync("endow", "--endowment", "1", "--for", "100d");
            Assert.Equal(sent + transactions, await rig.CountUserTransactionsAsync());
        }

        Assert.Equal(300, (await rig.RunAsync("status", "--endowment", "1")).Number("balance"));
    }

    [Fact, Suite(Suite.Contracts), Needs(Tool.Anvil)]
    public async Task Payment_is_refused_if_the_light_client_trusts_an_outdated_committee()
    {
        await using KeeperRig rig = await KeeperRig.StartAsync();
        string neglected = (await rig.RunAsync("deploy", "--trusting-period", "100y")).Text("escrow");
        await EndowmentTests.StakeAsync(rig, 0);
        await rig.AdvanceAsync(5);
        await rig.UntilReadyAsync();

        await rig.RefusesAsync("had been replaced", "order", rig.WriteFile(), "--escrow", neglected);
        await rig.RunAsync("order", rig.WriteFile(), "--escrow", $"{rig.Escrow.Address}");
    }

    /// <summary>Modifies the light client's storage as if it had been deployed with a different committee.</summary>
    private static async Task ReplaceCommitteeAsync(KeeperRig rig, EscrowContract escrow)
    {
        LightClientContract client = await escrow.GetLightClientAsync(default);
        string commitment = Hex.Of((await client.GetCommitteesAsync(default)).Current);
        foreach (string slot in Enumerable.Range(0, 8).Select(static number => Hex.OfNumber(number)))
        {
            if ((await rig.Anvil.CallAsync("eth_getStorageAt", $"{client.Address}", slot, Chain.Latest)).ValueEquals(commitment))
                await rig.Anvil.CallAsync("anvil_setStorageAt", $"{client.Address}", slot, Hex.Of(AbiValue.HashOf("others")));
        }
    }

    private static async Task<byte[]> CompileTokenAsync()
    {
        ProcessStartInfo start = new("node", [Path.Combine(Repository.Root, "contracts", "scripts", "solc.js"), "--standard-json"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        using Process solc = Process.Start(start)!;
        await solc.StandardInput.WriteAsync($$"""
            { "language": "Solidity", "sources": { "file": { "content": {{JsonSerializer.Serialize(StrictToken)}} } },
              "settings": { "outputSelection": { "*": { "*": ["evm.bytecode.object"] } } } }
            """);
        solc.StandardInput.Close();
        JsonElement compiled = JsonElement.Parse(await solc.StandardOutput.ReadToEndAsync()).GetProperty("contracts").GetProperty("file");
        return Convert.FromHexString(compiled.GetProperty("Token").GetProperty("evm").GetProperty("bytecode").Text("object"));
    }
}
