using System.Text.Json;

namespace Walrus.Scenario.Tests.Server.Operators;

[Suite(Suite.Operators)]
public sealed class KeyCampaign
{
    /// <summary>If two of the four nodes used a wrong key, no block would be decided and no blob would be certified.</summary>
    [Fact]
    public async Task Running_nodes_switch_to_rotated_keys_and_keep_them_after_a_restart()
    {
        await using HostedOperators network = new();
        await network.FoundAsync(operators: 4, epoch: "15s");
        HostedOperator witness = network.All[3];
        var (early, bytes) = await witness.StoreAsync();

        string first = await RotateAsync(network.All[0]);
        await Until("the next committee is chosen", () => witness.Ledger.Read(static machine => machine.NextCommittee is not null));
        string second = await RotateAsync(network.All[1]);
        await UntilCommitteeHasAsync(witness, first);
        await witness.StoreAsync();
        await Until("all nodes count as up", async () => (await witness.GetStatusAsync()).Tolerance.Writes == 1);
        await UntilCommitteeHasAsync(witness, second);
        await witness.StoreAsync();

        await network.All[0].StopAsync();
        await network.All[0].StartAsync();
        await network.All[2].StopAsync();
        await Until("the ledger runs", () => witness.Ledger.Contact!.Halt is null && !network.All[0].Ledger.MayBeOutdated);
        await witness.StoreAsync();
        Assert.Equal(bytes, await network.All[0].ReadAsync(early));
    }

    [Fact]
    public async Task A_wiped_node_cannot_vote_with_a_permit_that_was_issued_for_another_key()
    {
        await using HostedOperators network = new();
        await network.FoundAsync(operators: 4, epoch: "1h");
        (HostedOperator wiped, HostedOperator unborn) = (network.All[0], network.Add());
        await Until("all have attested", () =>
            wiped.Ledger.Read(static machine => machine.Nodes().All(static node => node.LastSyncDone.Value > 0)));
        await Until("it has used its own permit", () => !File.Exists(PermitOf(wiped)));
        await unborn.InitAsync();
        await wiped.WipeAsync();
        File.Copy(PermitOf(unborn), PermitOf(wiped));

        await wiped.StartAsync();

        await Until("it has caught up, and does not vote", async () =>
            !wiped.Ledger.MayBeOutdated && (await wiped.GetProblemsAsync()).Contains("not_voting"));
        await wiped.StoreAsync();
        Assert.Contains("not_voting", await wiped.GetProblemsAsync());
        await HostedOperators.RunAsync("operator", "allow-voting", "--keys", wiped.Keys, "--name", wiped.Name);
        await Until("it has used the operator's permit", () => !File.Exists(PermitOf(wiped)), limit: TimeSpan.FromSeconds(20));
    }

    private static string PermitOf(HostedOperator each) => Path.Combine(each.Keys, $"{each.Name}.may-vote");

    private static async Task<string> RotateAsync(HostedOperator each)
    {
        JsonElement report = await each.RunAsync("node", "rotate-key", each.Name, "--keys", each.Keys);
        Assert.Equal(Path.Combine(each.Keys, $"{each.Name}@2.protocol.key"), report.GetProperty("file").GetString());
        return report.GetProperty("publicKey").GetString()!;
    }

    private static Task<TimeSpan> UntilCommitteeHasAsync(HostedOperator witness, string key) => Until("the committee has the key", () =>
        witness.Ledger.Read(machine => machine.CurrentCommittee.Members.Any(member => $"{member.Key}" == key)));
}
