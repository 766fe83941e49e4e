using Walrus.Core.Identifiers;
using Walrus.Runtime.Operations.Time;

namespace Walrus.Testing;

/// <summary>The time and the epoch of a network.</summary>
public readonly record struct WalrusTestTime(DateTimeOffset Now, Epoch Epoch);

/// <summary>The clock of a test network. When a call that advances it returns, the work that fell due is done.</summary>
public sealed class WalrusTestClock
{
    private readonly ClockDriver _driver;

    internal WalrusTestClock(ClockDriver driver) => _driver = driver;

    /// <summary>Returns the current time and epoch.</summary>
    public WalrusTestTime Read()
    {
        (DateTimeOffset now, Epoch epoch) = _driver.Read();
        return new WalrusTestTime(now, epoch);
    }

    /// <summary>Moves the clock by <paramref name="span"/>. Every epoch that passes really runs.</summary>
    public Task AdvanceAsync(TimeSpan span, CancellationToken cancellation = default) => _driver.AdvanceAsync(span, cancellation);

    /// <summary>Moves the clock until <paramref name="count"/> more epochs have started and settled.</summary>
    public Task AdvanceEpochsAsync(uint count, CancellationToken cancellation = default) => _driver.AdvanceEpochsAsync(count, cancellation);
}
