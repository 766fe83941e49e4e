using Walrus.Grains.Contracts.Nodes;
using Walrus.Grains.Ledger;
using Walrus.Grains.Placement;
using Walrus.Grains.Time;

namespace Walrus.Dashboard.Development;

/// <summary>
/// Makes nodes of a development network fail, and moves its clock: by the same actors as the gateway's development controls. What cannot be
/// done comes back as a sentence.
/// </summary>
public sealed class DevelopmentControls(IGrainFactory grains, ClockDriver clock)
{
    /// <summary>The node answers nothing from now on.</summary>
    public Task<string?> StopAsync(string node) => TryAsync(() => grains.GetGrain<INodeControlGrain>(node).StopAsync());

    /// <summary>The node answers again.</summary>
    public Task<string?> StartAsync(string node) => TryAsync(() => grains.GetGrain<INodeControlGrain>(node).StartAsync());

    /// <summary>Damages what the node stores, or how it answers.</summary>
    /// <param name="node">Its name.</param>
    /// <param name="fault">How.</param>
    /// <param name="rate">How often, from 0 to 1.</param>
    public Task<string?> InjectAsync(string node, Fault fault, double rate)
    {
        ArgumentNullException.ThrowIfNull(fault);
        return TryAsync(() => grains.GetGrain<INodeControlGrain>(node).InjectAsync(fault.Name, fault.HasRate ? rate : 1, seed: 0));
    }

    /// <summary>Moves the clock until the next epoch has started.</summary>
    public Task<string?> AdvanceEpochAsync(CancellationToken cancellation) => TryAsync(() => clock.AdvanceEpochsAsync(1, cancellation));

    /// <summary>Moves the clock by a while.</summary>
    public Task<string?> AdvanceAsync(TimeSpan span, CancellationToken cancellation) =>
        TryAsync(() => clock.AdvanceAsync(span, cancellation));

    private static async Task<string?> TryAsync(Func<Task> control)
    {
        try
        {
            await control();
            return null;
        }
        catch (Exception refusal) when (refusal is NotSupportedException or TimeoutException or LedgerRefusedException or IOException)
        {
            return refusal.Message;
        }
        catch (Exception lost) when (lost is NodeUnavailableException || LostActor.IsLost(lost))
        {
            return "This node's process is not running.";
        }
    }
}
