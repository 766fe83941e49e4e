using System.Collections.Immutable;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounting;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Networks;

/// <summary>
/// The initial state and the fixed rules of a network. Its hash is the network's id. The prices and capacity apply only to epoch 0.
/// Starting with epoch 1, which begins in block 0, the nodes' votes determine them.
/// </summary>
public sealed record Genesis : IBcs<Genesis>
{
    /// <summary>The initial supply of WAL, in FROST.</summary>
    public const ulong Supply = 5_000_000_000_000_000_000;

    /// <summary>The display name.</summary>
    public required string Name { get; init; }

    /// <summary>The number of shards (n).</summary>
    public required ushort Shards { get; init; }

    /// <summary>The time from an epoch's sync quorum to the next epoch change, in milliseconds.</summary>
    public required ulong EpochDurationMs { get; init; }

    /// <summary>The maximum number of epochs for which storage can be bought.</summary>
    public required uint MaxEpochsAhead { get; init; }

    /// <summary>The prices of epoch 0.</summary>
    public required LedgerPrices Prices { get; init; }

    /// <summary>The capacity of epoch 0, in encoded bytes.</summary>
    public required ulong Capacity { get; init; }

    /// <summary>The accounts, ordered by address. Their balances and the nodes' stakes add up to the total supply.</summary>
    public required ImmutableArray<GenesisAccount> Accounts { get; init; }

    /// <summary>The nodes, ordered by number. This is also the initial order of the active set.</summary>
    public required ImmutableArray<GenesisNode> Nodes { get; init; }

    /// <summary>The governed parameters that differ from their defaults, ordered by number.</summary>
    public ImmutableArray<GenesisParameter> Parameters { get; init; } = [];

    /// <summary>The end of the hash chain that opens storage challenges, or zero if there is no chain.</summary>
    public Bytes32 ChallengeChainEnd { get; init; }

    /// <summary>The account that initially holds the subsidy and emergency upgrade capabilities, or null if they do not exist.</summary>
    public Address? Foundation { get; init; }

    /// <summary>Returns the id of node number <paramref name="index"/> in the given network.</summary>
    public static ObjectId NodeId(NetworkId network, int index) => ObjectIds.Derive(network.Bytes, (ulong)index);

    /// <summary>Returns a copy of this genesis with a different value for a governed parameter.</summary>
    internal Genesis With(GovernedParameter parameter, ulong value) => this with
    {
        Parameters =
            [.. Parameters.Where(set => set.Parameter != parameter).Append(new(parameter, value)).OrderBy(static set => set.Parameter)],
    };

    /// <summary>Computes the network id, which is the hash of this genesis.</summary>
    public NetworkId ComputeNetworkId() => NetworkId.Of(this);

    /// <inheritdoc/>
    public void Write(BcsWriter writer)
    {
        writer.String(Name);
        writer.U16(Shards);
        writer.U64(EpochDurationMs);
        writer.U32(MaxEpochsAhead);
        writer.Value(Prices);
        writer.U64(Capacity);
        writer.Vector(Accounts);
        writer.Vector(Nodes);
        writer.Vector(Parameters);
        writer.Bytes32(ChallengeChainEnd);
        writer.Option(Foundation, static (w, account) => w.Value(account));
    }

    /// <inheritdoc/>
    public static Genesis Read(ref BcsReader reader) => new()
    {
        Name = reader.String(),
        Shards = reader.U16(),
        EpochDurationMs = reader.U64(),
        MaxEpochsAhead = reader.U32(),
        Prices = ReadPrices(ref reader),
        Capacity = reader.U64(),
        Accounts = [.. reader.Vector<GenesisAccount>()],
        Nodes = [.. reader.Vector<GenesisNode>()],
        Parameters = [.. reader.Vector<GenesisParameter>()],
        ChallengeChainEnd = reader.Bytes32(),
        Foundation = reader.Option(static (ref BcsReader r) => Address.Read(ref r)),
    };

    private static LedgerPrices ReadPrices(ref BcsReader reader) => new(reader.U64(), reader.U64(), reader.U64());
}
