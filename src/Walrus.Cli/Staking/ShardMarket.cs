using Walrus.Client.Json;
using Walrus.Client.Ledger;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Committees;

namespace Walrus.Cli.Staking;

/// <summary>
/// The registered nodes and their stakes. It applies the ledger's apportionment rule to predict how stake changes affect the shards.
/// </summary>
internal sealed class ShardMarket(StakingBody body)
{
    public const ulong OneWal = 1_000_000_000;

    private const ulong Supply = 5_000_000_000 * OneWal;

    public StakingBody Body => body;

    public IReadOnlyList<RegisteredNodeBody> Nodes => body.Nodes;

    /// <summary>Describes when stake changes take effect, such as <c>in about 3 h, when epoch 8 begins</c>.</summary>
    public string When => $"in about {HumanText.Duration(TimeSpan.FromSeconds(Math.Ceiling(body.EffectiveInMs / 1000.0)))}, "
        + $"when epoch {body.EffectiveEpoch} begins";

    public static async Task<ShardMarket> ReadAsync(LedgerClient ledger, CancellationToken cancellationToken) =>
        new(await ledger.GetJsonAsync("/v1/ledger/nodes", ApiJson.Read<StakingBody>, cancellationToken));

    /// <summary>Predicts the number of shards that each staked node will have after the next selection.</summary>
    public Dictionary<ObjectId, int> Forecast()
    {
        RegisteredNodeBody[] staked = [.. body.Nodes.Where(static node => node.Stake > 0 && node.IsAbsent != true)];
        int[] shards = staked.Length == 0 ? [] : Apportion([.. staked.Select(static node => node.Stake.Value)]);
        return staked.Zip(shards).ToDictionary(static pair => pair.First.Id, static pair => pair.Second);
    }

    /// <summary>
    /// Returns the number of shards that a node would have with the given stake if it were not absent. An unknown id is treated as a new
    /// node.
    /// </summary>
    public int ShardsWith(ObjectId node, ulong stake)
    {
        List<(ObjectId Id, ulong Stake)> stakes =
        [
            .. from other in body.Nodes
               where other.Id == node || other.IsAbsent != true
               select (other.Id, other.Id == node ? stake : other.Stake.Value),
        ];
        if (body.Nodes.All(other => other.Id != node))
            stakes.Add((node, stake));
        stakes.RemoveAll(static entry => entry.Stake == 0);
        int index = stakes.FindIndex(entry => entry.Id == node);
        return index < 0 ? 0 : Apportion([.. stakes.Select(static entry => entry.Stake)])[index];
    }

    /// <summary>
    /// Returns the number of shards that a node would get if all WAL were staked with it. The ledger may cap each node's share.
    /// </summary>
    public int MaxShardsOf(ObjectId node) => ShardsWith(node, Supply);

    /// <summary>
    /// Returns the minimum stake, rounded up to whole WAL, that gives a node the given number of shards, or null if that exceeds the cap.
    /// </summary>
    public ulong? MinStakeFor(ObjectId node, int shards)
    {
        if (MaxShardsOf(node) < shards)
            return null;
        (ulong tooLittle, ulong enough) = (0, Supply / OneWal);
        while (enough - tooLittle > 1)
        {
            ulong middle = (tooLittle + enough) / 2;
            (tooLittle, enough) = ShardsWith(node, middle * OneWal) >= shards ? (tooLittle, middle) : (middle, enough);
        }

        return enough * OneWal;
    }

    /// <summary>
    /// Describes how many shards a node gains from a stake that was just added, and how much more stake its next shard needs.
    /// </summary>
    public string DescribeGain(RegisteredNodeBody node, ulong added)
    {
        if (node.IsAbsent == true)
            return $"{node.Name} is absent, so no stake earns it a shard until its server runs again.";
        int shards = ShardsWith(node.Id, node.Stake), gain = shards - ShardsWith(node.Id, node.Stake - Math.Min(added, node.Stake));
        string earns = gain == 0
            ? $"This stake earns {node.Name} no shard; it will have {shards} of {body.Shards}."
            : $"This stake earns {node.Name} {HumanText.Count(gain, "shard")}; it will have {shards} of {body.Shards} {When}.";
        return MinStakeFor(node.Id, shards + 1) is { } needed
            ? $"{earns} One more shard takes another {HumanText.Wal((needed - node.Stake + OneWal - 1) / OneWal * OneWal)}."
            : $"{earns} No node may have more.";
    }

    private int[] Apportion(ulong[] stakes) => body.IsOpenNetwork == true
        ? Apportionment.ApportionWithoutCap(stakes, body.Shards)
        : Apportionment.Apportion(stakes, body.Shards);
}
