using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Walrus.Client.Ledger;
using Walrus.Evm.Abi;
using Walrus.Evm.Chains;
using Walrus.Evm.Contracts;
using Walrus.Ledger.Checkpoints;
using Walrus.Ledger.Evm;
using Walrus.Ledger.Networks;
using static Walrus.Scenario.Tests.Evm.EvmCommands;

namespace Walrus.Scenario.Tests.Evm;

/// <summary>Deployed contracts cannot be changed, so every later release must keep working with them.</summary>
public sealed class ReleasedContractTests
{
    private static readonly Version FirstWithContracts = new(1, 1, 0);

    /// <summary>
    /// The earlier releases that had contracts. The changelog's first section is skipped because it is the current release.
    /// </summary>
    public static TheoryData<string> EarlierReleases => new(
        Repository.Read("CHANGELOG.md").Split('\n').Where(static line => line.StartsWith("## ", StringComparison.Ordinal))
            .Skip(1).Select(static line => line.Split(' ')[1]).Where(static release => Version.Parse(release) >= FirstWithContracts));

    [Theory, MemberData(nameof(EarlierReleases))]
    public void Contracts_from_earlier_releases_are_recognized_and_their_ABI_is_preserved(string release)
    {
        Assert.True(
            Directory.Exists(Path.Combine(Repository.Root, "contracts", "compiled", release)),
            $"Copy contracts/compiled/*.json from release {release} to contracts/compiled/{release}.");
        foreach (CompiledContract contract in (CompiledContract[])[CompiledContract.Escrow, CompiledContract.LightClient])
        {
            JsonElement released = Read($"{release}/{contract.Name}");
            byte[] code = Hex.ToBytes(released.Text("deployedBytecode"));
            Assert.Contains(contract.Releases, known => known.Matches(code));
            code[0] ^= 1;
            Assert.DoesNotContain(contract.Releases, known => known.Matches(code));
            Assert.Empty(InterfaceOf(released).Except(InterfaceOf(Read(contract.Name))));
        }

        static IEnumerable<string> InterfaceOf(JsonElement file) =>
            file.GetProperty("abi").EnumerateArray().Select(static item => item.GetRawText());
    }

    [Theory]
    [InlineData("1.1.0/StorageEscrow", "9ae1d17c7c0755a3059b711a87f1373a7f928ac0c1667071891772dab75a7348")]
    [InlineData("1.1.0/WalrusLightClient", "10338a3bada1c3bb6c393185c1cf60980ccc6fe7c28dc214548bb2703b615ccf")]
    [InlineData("1.2.0/StorageEscrow", "715c4cf04a5975e8838db89401c17a4a30731b3f8c08a78888e0d1688c23e968")]
    [InlineData("1.2.0/WalrusLightClient", "10338a3bada1c3bb6c393185c1cf60980ccc6fe7c28dc214548bb2703b615ccf")]
    [InlineData("1.3.0/StorageEscrow", "715c4cf04a5975e8838db89401c17a4a30731b3f8c08a78888e0d1688c23e968")]
    [InlineData("1.3.0/WalrusLightClient", "10338a3bada1c3bb6c393185c1cf60980ccc6fe7c28dc214548bb2703b615ccf")]
    [InlineData("1.4.0/StorageEscrow", "715c4cf04a5975e8838db89401c17a4a30731b3f8c08a78888e0d1688c23e968")]
    [InlineData("1.4.0/WalrusLightClient", "10338a3bada1c3bb6c393185c1cf60980ccc6fe7c28dc214548bb2703b615ccf")]
    [InlineData("1.5.0/StorageEscrow", "715c4cf04a5975e8838db89401c17a4a30731b3f8c08a78888e0d1688c23e968")]
    [InlineData("1.5.0/WalrusLightClient", "10338a3bada1c3bb6c393185c1cf60980ccc6fe7c28dc214548bb2703b615ccf")]
    [InlineData("1.6.0/StorageEscrow", "715c4cf04a5975e8838db89401c17a4a30731b3f8c08a78888e0d1688c23e968")]
    [InlineData("1.6.0/WalrusLightClient", "10338a3bada1c3bb6c393185c1cf60980ccc6fe7c28dc214548bb2703b615ccf")]
    public void Released_code_never_changes(string name, string sha256) => Assert.Equal(
        sha256, Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Repository.Read($"contracts/compiled/{name}.json")))));

    [Fact, Suite(Suite.Contracts), Needs(Tool.Anvil)]
    public async Task Contracts_from_release_1_1_support_payment_renewal_and_migration()
    {
        await using KeeperRig rig = await KeeperRig.StartAsync(static rig => DeployAsync(rig, "1.1.0"));
        string file = await rig.OrderFileAsync();
        await rig.RefusesAsync("release 1.1", "endow", file, "--for", "1y", "--lapse", "90d");
        await rig.RunAsync("endow", file, "--for", "1y");
        JsonElement funded = await rig.RunAsync("endow", "--endowment", "1", "--for", "1y");
        await rig.RefusesAsync("release 1.1", "raise-rate", "--endowment", "1");

        await rig.AdvanceAsync(56);
        await rig.UntilReadyAsync();
        Assert.Equal(Blob, await rig.Http.GetByteArrayAsync($"/v1/blobs/{KeeperRig.IdOf(Blob)}"));
        Assert.True((await rig.RunAsync("status", "--endowment", "1")).Number("balance") < funded.Number("balance"));

        await rig.RunAsync("endow", file, "--for", "1y");
        await rig.RunAsync("replace-keeper", "--endowment", "1", "--keeper", $"{KeeperRig.User}");
        string successor = (await rig.RunAsync("deploy", "--trusting-period", "100d")).Text("escrow");
        await rig.SkipOnChainAsync(days: 10);
        await rig.RefusesAsync("is frozen", "endow", "--endowment", "1", "--for", "1y");
        JsonElement moved = await rig.RunAsync("move", "--endowment", "1", "--to", successor);
        Assert.Equal((successor, $"{KeeperRig.User}"), (moved.Text("escrow"), moved.Text("keeper")));
        await rig.RunAsync("withdraw", "--endowment", "2");
        Assert.Equal(0, await rig.Chain.GetBalanceAsync(rig.Escrow.Address, default));
    }

    private static JsonElement Read(string name) => JsonElement.Parse(Repository.Read($"contracts/compiled/{name}.json"));

    private static async Task DeployAsync(KeeperRig rig, string release)
    {
        LedgerClient ledger = new(rig.Http);
        Genesis genesis = await ledger.GetGenesisAsync();
        var signers = CommitteeRoster.First(genesis);
        byte[] arguments = AbiValue.Encode(
            NetworkId.Of(genesis).Bytes, genesis.EpochDurationMs, 5 * Endowment.Day, 3600UL,
            EvmFormat.Checkpoint(await ledger.GetCheckpointAsync(), signers), EvmFormat.Members(signers));
        Receipt client = await CreateAsync("WalrusLightClient", arguments);
        await CreateAsync("StorageEscrow", AbiValue.Encode(client.Contract!.Value));

        Task<Receipt> CreateAsync(string name, byte[] words) =>
            rig.SendAsync(new ContractCall(name, To: null, [.. Hex.ToBytes(Read($"{release}/{name}").Text("bytecode")), .. words]));
    }
}
