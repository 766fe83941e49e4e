using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Networks;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Renewing;

/// <summary>
/// The state of <see cref="Feature.AssuredRenewals"/>. It is included in snapshots and hashes only while the feature is active.
/// </summary>
internal sealed class RenewalState(RenewalState? parent = null) : ILayer
{
    public Cell<LiveSpace> Space { get; } = parent is null ? new(LiveSpace.None) : new(parent.Space);

    /// <summary>
    /// The recent storage prices. While assured renewals are inactive, only gateways use these prices. They may then differ between
    /// replicas, so ledger rules must not read them.
    /// </summary>
    public Cell<PriceHistory> Prices { get; } = parent is null ? new(PriceHistory.Steady(0)) : new(parent.Prices);

    /// <summary>The first extension of each blob during the current price spike, by the id of the blob object or shared blob.</summary>
    public Table<ObjectId, SpikeMark> SpikeMarks { get; } = new(parent?.SpikeMarks);

    /// <summary>Initializes the state at the end of block 0, and again when the feature is adopted.</summary>
    public static void Start(LedgerState state, ulong votedCapacity)
    {
        IReadOnlyList<ReservedPeriod> reserved = ReservedPeriod.List(state);
        PriceSpikes.EstimateHistory(state, reserved);
        if (state.IsActive(Feature.AssuredRenewals))
            state.Renewals.Space.Value = LiveSpace.Count(state, reserved, votedCapacity);
    }

    /// <summary>Advances the state to a new epoch. Call it after that epoch's prices and features have taken effect.</summary>
    public static void BeginEpoch(LedgerState state, ulong votedCapacity)
    {
        PriceSpikes.BeginEpoch(state);
        if (!state.Markets.Governance.Value.Features.TryGetValue(Feature.AssuredRenewals, out Epoch since))
            return;
        if (since == state.Now)
            Start(state, votedCapacity);
        else
            state.Renewals.Space.Value = state.Renewals.Space.Value.InNewEpoch(state.Now, votedCapacity);
    }

    public void Commit()
    {
        Space.Commit();
        Prices.Commit();
        SpikeMarks.Commit();
    }

    public void Clear()
    {
        Space.Clear();
        Prices.Clear();
        SpikeMarks.Clear();
    }

    /// <summary>Writes the values one at a time, and yields the writer's length after each one.</summary>
    public IEnumerable<int> Write(BcsWriter writer)
    {
        Space.Value.Write(writer);
        Prices.Value.Write(writer);
        writer.U32((uint)SpikeMarks.Count());
        foreach ((ObjectId id, SpikeMark mark) in SpikeMarks.Ascending())
        {
            writer.Value(id);
            mark.Write(writer);
            yield return writer.Written.Length;
        }
    }

    /// <summary>Reads the serialized values into the bottom layer.</summary>
    public void Read(ValueSource source)
    {
        Space.Value = source.Next(LiveSpace.Read);
        Prices.Value = source.Next(PriceHistory.Read);
        foreach ((ObjectId id, SpikeMark mark) in source.Table(ReadMark))
            SpikeMarks.Set(id, mark);
    }

    private static KeyValuePair<ObjectId, SpikeMark> ReadMark(ref BcsReader reader) =>
        new(ObjectId.Read(ref reader), SpikeMark.Read(ref reader));
}
