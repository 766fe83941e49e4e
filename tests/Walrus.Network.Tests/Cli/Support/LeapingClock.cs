namespace Walrus.Network.Tests.Cli.Support;

/// <summary>A clock that advances by one second each time it is read.</summary>
internal sealed class LeapingClock : TimeProvider
{
    private long _seconds;

    public override long TimestampFrequency => 1;

    public override long GetTimestamp() => Interlocked.Increment(ref _seconds);
}
