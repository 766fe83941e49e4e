using System.Text.Json.Nodes;
using Walrus.Cli.Tests.Support;
using Walrus.Core.Bcs;
using Walrus.Ledger.Networks;

namespace Walrus.Cli.Tests.Founding;

public sealed class OperatorCommandTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Public_files_give_one_genesis_with_equal_shares_in_any_order()
    {
        string[] files = [Init("a"), Init("b"), Init("c")];

        Assemble("first", files).AssertDone();
        Assemble("second", [files[2], files[0], files[1]]).AssertDone();

        byte[] bytes = File.ReadAllBytes(_folder.Of("first"));
        Assert.Equal(bytes, File.ReadAllBytes(_folder.Of("second")));
        Genesis genesis = BcsFormat.FromBytes<Genesis>(bytes);
        Assert.Null(genesis.Foundation);
        Assert.Contains(new GenesisParameter(GovernedParameter.CommitteeOrdering, 1), genesis.Parameters);
        Assert.All(genesis.Nodes, static node => Assert.Equal((Genesis.Supply / 3 / 10 * 9, false), (node.Stake, node.NetworkKey.IsEmpty)));
    }

    [Fact]
    public void A_wrong_or_repeated_file_is_refused()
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
    public void Only_a_new_key_or_the_operator_permits_a_vote_without_a_record()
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

    private string Init(string name)
    {
        string file = _folder.Of($"{name}.json");
        CliRun.Of("operator", "init", "--keys", _folder.Of(name), "--name", name, "--url", $"https://{name}.test", "--out", file)
            .AssertDone();
        return file;
    }

    private CliRun Assemble(string output, string[] files) =>
        CliRun.Of(["genesis", "--out", _folder.Of(output), .. files.SelectMany(static file => new[] { "--operator", file })]);
}
