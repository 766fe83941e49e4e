namespace Walrus.Scenario.Tests.Server.Disks.Simulation;

/// <summary>The clocks of a machine whose time of day can leap. Its steady clock and its timers are the real ones.</summary>
internal sealed class WallClock : TimeProvider
{
    private long _errorTicks;

    /// <summary>Whether the time of day has ever been wrong.</summary>
    public bool HasLeapt { get; private set; }

    /// <summary>Sets how far the time of day is ahead of the right one.</summary>
    public void SetError(TimeSpan error)
    {
        HasLeapt |= error != TimeSpan.Zero;
        Volatile.Write(ref _errorTicks, error.Ticks);
    }

    public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddTicks(Volatile.Read(ref _errorTicks));
}
