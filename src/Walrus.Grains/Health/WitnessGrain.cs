using Orleans.Placement;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Placement;

namespace Walrus.Grains.Health;

/// <summary>Tells the other processes of the cluster what its own process has seen in the database.</summary>
[SiloPinned, Immovable]
[WalrusGrain("witness")]
internal sealed class WitnessGrain(Witnesses witnesses) : Grain, IWitnessGrain
{
    public Task<string?> TellAsync(string subject, string theirs) => witnesses.AnswerAsync(subject, theirs);
}
