namespace Walrus.Network.Tests.Runtime.Operations;

/// <summary>Simulates a machine's clocks. Time passes only when the test advances it, and the wall clock can be wrong.</summary>
internal sealed class LeapingMachine(DateTimeOffset start) : TimeProvider
{
    private long _elapsed;

    /// <summary>The error of the wall clock.</summary>
    public TimeSpan Off { get; set; }

    /// <summary>The correct time.</summary>
    public DateTimeOffset Now => start + TimeSpan.FromTicks(_elapsed);

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override DateTimeOffset GetUtcNow() => Now + Off;

    public override long GetTimestamp() => Interlocked.Read(ref _elapsed);

    /// <summary>Advances the time.</summary>
    public void Pass(TimeSpan time) => Interlocked.Add(ref _elapsed, time.Ticks);
}
