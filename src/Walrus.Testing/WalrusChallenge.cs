using Walrus.Core.Identifiers;
using Walrus.Ledger.Events;
using Walrus.Runtime.Replication.History;

namespace Walrus.Testing;

/// <summary>The results of an epoch's storage challenge.</summary>
public sealed class WalrusChallenge
{
    private const int EventsPerRead = 1000;

    private readonly Dictionary<string, ulong> _rewards;

    private WalrusChallenge(WalrusTestNode[] passed, WalrusTestNode[] failed, Dictionary<string, ulong> rewards) =>
        (Passed, Failed, _rewards) = (passed, failed, rewards);

    /// <summary>The members of the committee that proved all their shards.</summary>
    public IReadOnlyList<WalrusTestNode> Passed { get; }

    /// <summary>The members of the committee that left a shard unproven, for example because they cheated or were stopped.</summary>
    public IReadOnlyList<WalrusTestNode> Failed { get; }

    /// <summary>Returns the FROST that the epoch paid to a node and its stakers.</summary>
    public ulong RewardOf(WalrusTestNode node)
    {
        ArgumentNullException.ThrowIfNull(node);
        return _rewards.GetValueOrDefault(node.Name);
    }

    /// <summary>Reads the results from the ledger's events.</summary>
    internal static async Task<WalrusChallenge> ReadAsync(
        WalrusNetwork network, LedgerHistory history, Epoch epoch, CancellationToken cancellationToken)
    {
        (ChallengeSettled? settled, EpochRewardsPaid? paid) = (null, null);
        for (ulong next = history.First; settled is null || paid is null;)
        {
            IReadOnlyList<LedgerEvent> events = await history.ReadAsync(next, EventsPerRead, cancellationToken);
            if (events is [])
            {
                throw new InvalidOperationException(
                    $"The ledger has no challenge of epoch {epoch}, and is in epoch {network.Clock.Read().Epoch}. A challenge is judged "
                    + "when its epoch ends, and needs a blob and enough running nodes.");
            }

            EventBody[] bodies = [.. events.Select(static entry => entry.Body)];
            settled ??= bodies.OfType<ChallengeSettled>().FirstOrDefault(found => found.Epoch == epoch);
            paid ??= bodies.OfType<EpochRewardsPaid>().FirstOrDefault(found => found.Epoch == epoch);
            next = events[^1].Position + 1;
        }

        ILookup<bool, string> names = network.Ledger.Read(
            machine => settled.Members.ToLookup(static member => member.Unproven.IsEmpty, member => machine.FindNode(member.Node)!.Name));
        Dictionary<string, ulong> rewards = network.Ledger.Read(
            machine => paid.Rewards.ToDictionary(reward => machine.FindNode(reward.Node)!.Name, static reward => reward.Amount));
        return new WalrusChallenge(NodesNamed(names[true]), NodesNamed(names[false]), rewards);

        WalrusTestNode[] NodesNamed(IEnumerable<string> chosen) => [.. network.Nodes.IntersectBy(chosen, static node => node.Name)];
    }
}
