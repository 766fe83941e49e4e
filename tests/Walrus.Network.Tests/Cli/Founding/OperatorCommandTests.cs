using System.Text;
using System.Text.Json.Nodes;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Ledger;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Transactions;
using Walrus.Network.Support.Cli.Support;

namespace Walrus.Network.Tests.Cli.Founding;

public sealed class OperatorCommandTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Operator_files_produce_the_same_genesis_with_equal_shares_in_any_order()
    {
        string[] files = [Init("a"), Init("b"), Init("c")];

        Assemble("first", files).AssertDone();
        Assemble("second", [files[2], files[0], files[1]]).AssertDone();

        byte[] bytes = File.ReadAllBytes(_folder.Of("first"));
        Assert.Equal(bytes, File.ReadAllBytes(_folder.Of("second")));
        Genesis genesis = BcsFormat.FromBytes<Genesis>(bytes);
        Assert.Null(genesis.Foundation);
        Assert.True(new LedgerMachine(genesis, new CertificateVerifier()).IsActive(Feature.OpenNetwork));
        Assert.Contains(new GenesisParameter(GovernedParameter.CommitteeOrdering, 1), genesis.Parameters);
        Assert.All(genesis.Nodes, static node => Assert.Equal((Genesis.Supply / 3 / 10 * 9, false), (node.Stake, node.NetworkKey.IsEmpty)));
    }

    [Fact]
    public void An_invalid_or_duplicate_operator_file_is_rejected()
    {
        (string a, string b) = (Init("a"), Init("b"));
        Assemble("genesis", [a, a]).AssertFails(1, "Two operators have the name a");
        Assemble("genesis", [a, _folder.Write("empty.json", "{}"u8.ToArray())]).AssertFails(1, "It has no name");
        JsonNode stolen = JsonNode.Parse(File.ReadAllText(b))!;
        stolen["publicKey"] = (string)JsonNode.Parse(File.ReadAllText(a))!["publicKey"]!;
        File.WriteAllText(b, stolen.ToJsonString());
        Assemble("genesis", [b]).AssertFails(1, "proof of possession");
        CliRun.Of("genesis", "--out", _folder.Of("genesis")).AssertFails(2, "--keys");
        Assert.False(File.Exists(_folder.Of("genesis")));
    }

    [Fact]
    public void A_founders_stake_can_belong_to_a_key_outside_the_key_folder()
    {
        Address owner = Address.Parse("0x" + string.Concat(Enumerable.Range(1, 32).Select(static number => $"{number:x2}")));
        Assemble("genesis", [Init("b", "--stake-owner", $"{owner}"), Init("a")]).AssertDone();

        LedgerMachine machine = new(BcsFormat.FromBytes<Genesis>(File.ReadAllBytes(_folder.Of("genesis"))), new CertificateVerifier());
        StakedWal stake = Assert.IsType<StakedWal>(machine.FindObject(Assert.Single(machine.OwnedObjects(owner))));
        Assert.Equal("b", machine.FindNode(stake.Node)!.Name);
        Assert.Equal([1, 0], machine.Genesis.Nodes.Select(node => machine.OwnedObjects(node.Account).Count()));
        Transaction withdrawal = new(machine.Network, owner, 0, machine.Epoch, [new RequestWithdrawal(stake.Id)]);
        Assert.True(machine.Simulate(withdrawal, nowMs: 1).Status.IsOk);
    }

    [Theory]
    [InlineData("walrus-cloud/genesis-feature/1..")]
    [InlineData("walrus/stake/1..................")]
    public void An_operator_file_with_a_reserved_address_is_rejected(string mark)
    {
        string file = Init("a");
        JsonNode forged = JsonNode.Parse(File.ReadAllText(file))!;
        forged["s3Account"] = "0x" + Convert.ToHexStringLower(Encoding.ASCII.GetBytes(mark));
        File.WriteAllText(file, forged.ToJsonString());
        Assemble("genesis", [file]).AssertFails(1, "Its s3Account is a reserved address");
    }

    [Fact]
    public void A_voting_permit_is_written_only_for_a_new_key_or_by_the_allow_voting_command()
    {
        string file = Init("a"), permit = Path.Combine(_folder.Of("a"), "a.may-vote");
        Assert.True(File.Exists(permit));
        File.Delete(permit);
        File.Delete(file);
        Init("a");
        Assert.False(File.Exists(permit));

        CliRun.Of("operator", "allow-voting", "--keys", _folder.Of("a"), "--name", "b").AssertFails(1, "no key of node b");
        CliRun.Of("operator", "allow-voting", "--keys", _folder.Of("a"), "--name", "a").AssertDone();
        Assert.True(File.Exists(permit));
    }

    private string Init(string name, params string[] options)
    {
        string file = _folder.Of($"{name}.json");
        string[] init = ["operator", "init", "--keys", _folder.Of(name), "--name", name, "--url", $"https://{name}.test", "--out", file];
        CliRun.Of([.. init, .. options]).AssertDone();
        return file;
    }

    private CliRun Assemble(string output, string[] files) =>
        CliRun.Of(["genesis", "--out", _folder.Of(output), .. files.SelectMany(static file => new[] { "--operator", file })]);
}
