using System.Collections.Immutable;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Subsidies;

/// <summary>The rates at which the subsidy pool adds to the nodes' rewards.</summary>
/// <param name="UsageBp">The subsidy on all payments into a bucket, in basis points.</param>
/// <param name="Base">The FROST paid to each member per epoch.</param>
/// <param name="PerShard">The FROST paid to each member per shard and epoch.</param>
[BcsRecord]
internal sealed partial record SubsidyRates(uint UsageBp, ulong Base, ulong PerShard) : IBcs<SubsidyRates>;

/// <summary>The immutable state of the subsidy pool.</summary>
/// <param name="Pool">The available funds in FROST.</param>
/// <param name="Rates">The subsidy rates.</param>
/// <param name="LatestEpoch">The last epoch whose committee received the fixed subsidy.</param>
/// <param name="Counted">The FROST in each bucket for which the usage subsidy has already been paid. A missing entry means zero.</param>
/// <param name="LastRunMs">The time of the last payment in milliseconds, or 0 if there has been none.</param>
internal sealed record SubsidyState(
    ulong Pool, SubsidyRates Rates, Epoch LatestEpoch, ImmutableSortedDictionary<Epoch, ulong> Counted, ulong LastRunMs)
{
    internal static readonly SubsidyState Initial =
        new(0, new SubsidyRates(0, 0, 0), new Epoch(0), ImmutableSortedDictionary<Epoch, ulong>.Empty, 0);

    /// <summary>Whether the pool has been funded or its rates have been set.</summary>
    public bool IsInUse => Pool > 0 || Rates != Initial.Rates;

    internal void Write(BcsWriter writer)
    {
        writer.U64(Pool);
        writer.Value(Rates);
        writer.U32(LatestEpoch.Value);
        writer.Vector(Counted, static (w, bucket) =>
        {
            w.U32(bucket.Key.Value);
            w.U64(bucket.Value);
        });
        writer.U64(LastRunMs);
    }

    internal static SubsidyState Read(ref BcsReader reader) => new(
        reader.U64(),
        SubsidyRates.Read(ref reader),
        new Epoch(reader.U32()),
        reader.Vector(static (ref BcsReader r) => KeyValuePair.Create(new Epoch(r.U32()), r.U64())).ToMap(),
        reader.U64());
}
