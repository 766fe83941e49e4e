using Walrus.Client.Health;
using Walrus.Client.StorageNodes;
using Walrus.Client.Work;

namespace Walrus.Client.Writing;

/// <summary>
/// Tracks how this process's uploads to one node are going. A column blob needs all or most nodes, so its store checks here before it
/// encodes and pays. This class is thread-safe.
/// </summary>
internal sealed class NodeUploadHistory(StorageNodeClient node, TimeProvider time)
{
    // A node that passes the probe but cannot store, for example because its disk is full, is not tried again for this long.
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private string? _outage;
    private Task<bool>? _probe;
    private long _probedAt;
    private long? _relapsedAt;

    /// <summary>The last time that the node accepted slivers or confirmed a blob, in any upload.</summary>
    public Progress Progress { get; } = new(time);

    /// <summary>Whether the node has failed an upload that awaited it, and has confirmed nothing since.</summary>
    public bool HasOutage => Volatile.Read(ref _outage) is not null;

    private bool HasPassedProbe => _probe is { IsCompletedSuccessfully: true, Result: true };

    /// <summary>Records that the node has confirmed a blob of any encoding, which ends its outage.</summary>
    public void RecordConfirmation()
    {
        Progress.Record();
        lock (_gate)
            (_outage, _probe, _relapsedAt) = (null, null, null);
    }

    /// <summary>Records that this node has failed an upload that awaited it.</summary>
    public void RecordOutage(string cause)
    {
        lock (_gate)
        {
            _outage = cause;
            if (HasPassedProbe)
                (_probe, _relapsedAt) = (null, time.GetTimestamp());
        }
    }

    /// <summary>
    /// Returns the cause of the node's outage, or null if an upload is worth trying. The node is probed only if it has failed before.
    /// </summary>
    /// <param name="probeWait">
    /// How long to wait for a probe, counted from its start. Callers share one probe, so a frozen node delays only the first callers.
    /// </param>
    public async Task<string?> FindOutageAsync(TimeSpan probeWait, CancellationToken cancellationToken)
    {
        string outage;
        Task<bool> probe;
        TimeSpan wait;
        lock (_gate)
        {
            if (_outage is null || (_relapsedAt is { } relapse && time.GetElapsedTime(relapse) < RetryDelay))
                return _outage;
            bool hasRelapsed = _relapsedAt is not null;
            if (_probe is null || (_probe.IsCompleted && !HasPassedProbe))
                (_probe, _probedAt) = (Task.Run(() => ProbeAsync(hasRelapsed), CancellationToken.None), time.GetTimestamp());
            (outage, probe, wait) = (_outage, _probe, probeWait - time.GetElapsedTime(_probedAt));
        }

        if (wait > TimeSpan.Zero)
            await ((Task)probe).WaitAsync(wait, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        return probe.IsCompleted && await probe.ConfigureAwait(false) ? null : outage;
    }

    /// <summary>Returns true if the node seems able to accept uploads.</summary>
    private async Task<bool> ProbeAsync(bool hasRelapsed)
    {
        try
        {
            await node.GetMetadataStatusAsync(blob: default, CancellationToken.None).ConfigureAwait(false);
            if (!hasRelapsed)
                return true;

            // The node passed an earlier probe and then failed again. Its disk may be dead, so also ask the node for its health report.
            NodeHealth health = await node.GetHealthAsync(detailed: false, CancellationToken.None).ConfigureAwait(false);
            return !health.Problems.Contains(Problems.DiskFailed.Name);
        }
        catch (StorageNodeException)
        {
            return false;
        }
    }
}
