using System.Collections.Concurrent;
using Walrus.Core.Signatures;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Networks;
using Walrus.Runtime.Nodes;
using Walrus.Storage.Slivers;

namespace Walrus.Scenario.Tests.Runtime.Simulation;

/// <summary>
/// The participants in every simulation: four honest operators with 24 of the 100 shards each, four members with one shard that never vote,
/// and attackers who hold 1,000 WAL in total. Their keys are created once and cached.
/// </summary>
internal static class Cast
{
    public const int Operators = 4, Members = 8, Strangers = 16;
    public const ulong Wal = 1_000_000_000;

    private static readonly KeyRing Keys = new(folder: null, seed: 41);
    private static readonly ConcurrentDictionary<string, Ed25519Account> Accounts = [];
    private static readonly ConcurrentDictionary<string, BlsSecretKey> ProtocolKeys = [];
    private static readonly Genesis Founded = Found();

    public static Genesis GenesisWith(TimeSpan epoch, bool isOpen) =>
        (isOpen ? Founded.With(Feature.OpenNetwork) : Founded) with { EpochDurationMs = (ulong)epoch.TotalMilliseconds };

    public static Ed25519Account AccountOf(string name) => Accounts.GetOrAdd(name, Keys.Account);

    public static BlsSecretKey KeyOf(string name) => ProtocolKeys.GetOrAdd(name, Keys.Protocol);

    public static Ed25519Account Stranger(int index) => AccountOf($"stranger-{index}");

    public static LocalNode NodeOf(int index) => new()
    {
        Name = NetworkFounder.NodeName(index),
        Index = index,
        Url = UrlOf(index),
        ProtocolKey = KeyOf(NetworkFounder.NodeName(index)),
        Account = AccountOf(NetworkFounder.NodeName(index)),
        Store = new MemorySliverStore(),
    };

    private static Uri UrlOf(int index) => new($"http://node-{index}.test");

    private static Genesis Found()
    {
        NetworkPlan plan = new()
        {
            Shards = 100,
            Epoch = TimeSpan.FromHours(1),
            NodeUrls = [.. Enumerable.Range(0, Members).Select(UrlOf)],
            Capacity = 1L << 40,
            Gateways = Operators,
            OrdersByCommittee = true,
            Development = true,
        };
        Genesis equal = NetworkFounder.Found(plan, Keys);
        ulong stakeOfShard = equal.Nodes[0].Stake * Members / 101;
        ulong spare = (equal.Nodes[0].Stake * Members) - (100 * stakeOfShard) - (1000 * Wal);
        IEnumerable<GenesisAccount> accounts = equal.Accounts
            .Select(account => account.Address == equal.Foundation ? account with { Balance = account.Balance + spare } : account)
            .Concat(Enumerable.Range(0, Strangers).Select(static i => new GenesisAccount(Stranger(i).Address, 1000 * Wal / Strangers)));
        return equal with
        {
            Nodes = [.. equal.Nodes.Select((node, index) => node with { Stake = (index < Operators ? 24ul : 1) * stakeOfShard })],
            Accounts = [.. accounts.OrderBy(static account => account.Address)],
            Parameters = equal.Parameters.RemoveAll(static set => set.Parameter == GovernedParameter.ChallengeRounds),
        };
    }
}
