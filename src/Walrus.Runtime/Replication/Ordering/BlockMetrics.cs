using System.Diagnostics.Metrics;
using Walrus.Client.Watching;

namespace Walrus.Runtime.Replication.Ordering;

/// <summary>Measures how long this process's orderer takes to produce blocks.</summary>
internal sealed class BlockMetrics(IMeterFactory meters)
{
    private readonly Histogram<double> _append = meters.CreateDuration(
        "walrus.journal.append.duration", "Time until a block is durable in the journal.");

    private readonly Histogram<double> _block = meters.CreateDuration(
        "walrus.block.duration", "Time from the start of a block until its results are returned.");

    /// <summary>Records that a block became durable.</summary>
    /// <param name="append">The time since the block was passed to the journal.</param>
    public void Appended(TimeSpan append) => _append.Record(append.TotalSeconds);

    /// <summary>Records that a block was added to the ledger.</summary>
    /// <param name="block">The time since the block was started.</param>
    public void Made(TimeSpan block) => _block.Record(block.TotalSeconds);
}
