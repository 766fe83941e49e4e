using Walrus.Runtime.Replication.Pruning;

namespace Walrus.Scenario.Tests.Server.Recovery;

/// <summary>Holds a server's journal until a test releases it.</summary>
internal sealed class JournalBrake : IJournalHolds
{
    public bool IsReleased { get; set; }

    public ValueTask<IReadOnlyList<JournalHold>> ListAsync(CancellationToken cancellationToken) =>
        new(IsReleased ? [] : [new JournalHold("the test", Height: 0)]);
}
