using Walrus.Ledger.Events;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Runtime.Challenges;

/// <summary>Reads the ledger's settlements of storage challenges.</summary>
internal static class Settlements
{
    /// <summary>Returns the settlements whose events the ledger still has, oldest first.</summary>
    public static IEnumerable<ChallengeSettled> Of(WalrusNetwork network) =>
        network.Ledger.Read(static machine => machine.Events(machine.FirstRetainedEvent, int.MaxValue))
            .Select(static entry => entry.Body).OfType<ChallengeSettled>();

    /// <summary>Asserts that the last settlement paid every shard.</summary>
    public static void AssertAllProven(WalrusNetwork network, string when)
    {
        ChallengeSettled settled = Of(network).Last();
        Assert.Equal(network.Clock.Read().Epoch.Value - 1, settled.Epoch.Value);
        Assert.True(settled.Applied, $"Epoch {settled.Epoch}, {when}: the challenge has no consequences.");
        Assert.All(settled.Members, member => Assert.True(
            member.Unproven.IsEmpty,
            $"Epoch {settled.Epoch}, {when}: {member.Node} is not paid for "
                + $"{string.Join(", ", member.Unproven.Select(static shard => $"{shard.Shard} ({shard.Reason})"))}."));
    }
}
