using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Objects;

/// <summary>A stake position, which holds its own principal.</summary>
/// <param name="Id">The object's id.</param>
/// <param name="Owner">The owning account.</param>
/// <param name="Node">The node that the WAL is staked with.</param>
/// <param name="Principal">The staked amount in FROST.</param>
/// <param name="ActivationEpoch">The first epoch in which the stake is active.</param>
/// <param name="WithdrawEpoch">The epoch in which the withdrawal takes effect, or null if none has been requested.</param>
internal sealed record StakedWal(ObjectId Id, Address? Owner, ObjectId Node, ulong Principal, Epoch ActivationEpoch, Epoch? WithdrawEpoch)
    : LedgerObject(Id, Owner)
{
    internal override byte KindNumber => 3;

    private protected override void WriteFields(BcsWriter writer)
    {
        writer.Value(Node);
        writer.U64(Principal);
        writer.U32(ActivationEpoch.Value);
        writer.Option(WithdrawEpoch, static (w, epoch) => w.U32(epoch.Value));
    }

    internal static StakedWal ReadFields(ObjectId id, Address? owner, ref BcsReader reader) => new(
        id, owner, ObjectId.Read(ref reader), reader.U64(), new Epoch(reader.U32()),
        reader.Option(static (ref BcsReader r) => new Epoch(r.U32())));
}
