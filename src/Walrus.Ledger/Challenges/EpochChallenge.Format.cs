using System.Collections.Immutable;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Challenges;

/// <summary>An element of the hash chain.</summary>
/// <param name="Index">The number of hashes from this element to the end of the chain.</param>
/// <param name="Value">The element.</param>
internal sealed record ChainElement(long Index, Bytes32 Value);

/// <content>Serialization for snapshots and the state hash.</content>
public sealed partial record EpochChallenge
{
    internal void Write(BcsWriter writer)
    {
        writer.Option(SelectionPosition, static (w, position) => w.U64(position));
        writer.Vector(Rounds, static (w, round) => round.Write(w));
        writer.Vector(Answered, static (w, node) =>
        {
            w.Value(node.Key);
            w.U8(node.Value);
        });
        writer.Vector(Commitments, static (w, item) => w.Value(new ShardCommitment(item.Key, item.Value)));
        writer.Vector(Disputes, static (w, node) =>
        {
            w.Value(node.Key);
            w.Vector(node.Value, static (w, shard) => w.U16(shard.Value));
        });
        writer.Vector(DenyListSizes, static (w, node) =>
        {
            w.Value(node.Key);
            w.U64(node.Value);
        });
        writer.Vector(Failing);
        writer.Vector(Suspended);
        writer.Bool(Chain is not null);
        if (Chain is null)
            return;
        writer.U64((ulong)Chain.Index);
        writer.Bytes32(Chain.Value);
    }

    internal static EpochChallenge Read(ref BcsReader reader) => new()
    {
        SelectionPosition = reader.Option(static (ref BcsReader r) => r.U64()),
        Rounds = [.. reader.Vector(static (ref BcsReader r) => ChallengeRound.Read(ref r)).RequireAscending(static round => round.Number)],
        Answered = reader.Vector(static (ref BcsReader r) => KeyValuePair.Create(ObjectId.Read(ref r), r.U8())).ToMap(),
        Commitments = reader.Vector(static (ref BcsReader r) => KeyValuePair.Create(new ShardIndex(r.U16()), r.Bytes32())).ToMap(),
        Disputes = reader.Vector(static (ref BcsReader r) => KeyValuePair.Create(ObjectId.Read(ref r), Shards(ref r))).ToMap(),
        DenyListSizes = reader.Vector(static (ref BcsReader r) => KeyValuePair.Create(ObjectId.Read(ref r), r.U64())).ToMap(),
        Failing = Nodes(ref reader),
        Suspended = Nodes(ref reader),
        Chain = reader.Bool() ? new ChainElement((long)reader.U64(), reader.Bytes32()) : null,
    };

    private static ImmutableSortedSet<ShardIndex> Shards(ref BcsReader reader) =>
        [.. reader.Vector(static (ref BcsReader r) => new ShardIndex(r.U16()), minimumSize: 2).RequireAscending(static shard => shard)];

    private static ImmutableSortedSet<ObjectId> Nodes(ref BcsReader reader) =>
        [.. reader.Vector<ObjectId>().RequireAscending(static node => node)];
}
