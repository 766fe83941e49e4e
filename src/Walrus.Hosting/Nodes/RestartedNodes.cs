using System.Collections.Concurrent;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Placement;

namespace Walrus.Hosting.Nodes;

/// <summary>
/// Makes the development clock wait until restarted nodes have recovered the blobs that they missed. That takes real seconds, so the clock
/// would otherwise reach a storage challenge first, and an honest node would fail it.
/// </summary>
internal sealed class RestartedNodes
{
    // A node may be unable to recover, for example while too many others are stopped.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10), Pause = TimeSpan.FromMilliseconds(50);

    private readonly ConcurrentQueue<string> _names = new();
    private readonly IGrainFactory _grains;
    private readonly TimeProvider _time;

    public RestartedNodes(ClockDriver driver, NetworkClock clock, IGrainFactory grains)
    {
        (_grains, _time) = (grains, clock.Underlying);
        driver.BeforeAdvance.Enqueue(WaitAsync);
    }

    public void Add(string node) => _names.Enqueue(node);

    private async Task WaitAsync(CancellationToken cancellationToken)
    {
        long started = _time.GetTimestamp();
        while (_names.TryDequeue(out string? node))
        {
            while (_time.GetElapsedTime(started) < Patience && await IsRecoveringAsync(node).WaitAsync(cancellationToken))
                await Task.Delay(Pause, _time, cancellationToken);
        }
    }

    private async Task<bool> IsRecoveringAsync(string node)
    {
        try
        {
            return await _grains.GetGrain<INodeControlGrain>(node).IsRunningAsync()
                && (await _grains.GetGrain<INodeGrain>(node).ReportAsync()).Backlog > 0;
        }
        catch (Exception ex) when (ex is NodeUnavailableException || LostActor.IsLost(ex))
        {
            // The node is down again.
            return false;
        }
    }
}
