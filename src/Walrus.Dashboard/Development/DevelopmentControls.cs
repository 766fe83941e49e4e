using Walrus.Runtime.Accounts;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Placement;

namespace Walrus.Dashboard.Development;

/// <summary>
/// Injects faults into the nodes of a development network and advances its clock, using the same grains as the gateway's development
/// controls. Each method returns an error message, or null on success.
/// </summary>
internal sealed class DevelopmentControls(IGrainFactory grains, ClockDriver clock)
{
    /// <summary>Stops a node.</summary>
    public Task<string?> StopAsync(string node) => TryAsync(() => grains.GetGrain<INodeControlGrain>(node).StopAsync());

    /// <summary>Starts a stopped node.</summary>
    public Task<string?> StartAsync(string node) => TryAsync(() => grains.GetGrain<INodeControlGrain>(node).StartAsync());

    /// <summary>Injects a fault into a node's storage or responses.</summary>
    /// <param name="rate">The probability of the fault, from 0 to 1.</param>
    public Task<string?> InjectAsync(string node, Fault fault, double rate)
    {
        ArgumentNullException.ThrowIfNull(fault);
        return TryAsync(() => grains.GetGrain<INodeControlGrain>(node).InjectAsync(fault.Name, fault.HasRate ? rate : 1, seed: 0));
    }

    /// <summary>Advances the clock until the next epoch has started.</summary>
    public Task<string?> AdvanceEpochAsync(CancellationToken cancellation) => TryAsync(() => clock.AdvanceEpochsAsync(1, cancellation));

    /// <summary>Advances the clock by the given time.</summary>
    public Task<string?> AdvanceAsync(TimeSpan span, CancellationToken cancellation) =>
        TryAsync(() => clock.AdvanceAsync(span, cancellation));

    /// <summary>Returns whether a node is running. Returns false if the node's process cannot be reached.</summary>
    internal async Task<bool> IsRunningAsync(string node)
    {
        bool isRunning = false;
        await TryAsync(async () => isRunning = await grains.GetGrain<INodeControlGrain>(node).IsRunningAsync());
        return isRunning;
    }

    private static async Task<string?> TryAsync(Func<Task> control)
    {
        try
        {
            await control();
            return null;
        }
        catch (Exception ex) when (ex is NotSupportedException or TimeoutException or LedgerRefusedException or IOException)
        {
            return ex.Message;
        }
        catch (Exception ex) when (ex is NodeUnavailableException || LostActor.IsLost(ex))
        {
            return "This node's process is not running.";
        }
    }
}
