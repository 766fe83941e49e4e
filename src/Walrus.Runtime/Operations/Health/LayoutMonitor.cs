using Walrus.Client.Committees;
using Walrus.Client.Json;
using Walrus.Core.Identifiers;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Runtime.Operations.Health;

/// <summary>Determines whether the layout of nodes, disks and hosts protects column blobs. It is cheap enough for every upload.</summary>
internal sealed class LayoutMonitor(NetworkSurvey survey, CommitteeDirectory committees, NetworkClock clock)
{
    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(30);

    private readonly Lock _lock = new();
    private Task<Risks>? _latest;
    private Task<Risks>? _previous;
    private CommitteeSnapshot? _committee;
    private NodeDeviceBody[] _devices = [];
    private long _startedAt;

    /// <summary>
    /// Names a node, disk or host whose loss full blobs would survive but blobs of this encoding would not, or returns null. Only the first
    /// call waits for other processes. Later calls return the previous result while it is being refreshed.
    /// </summary>
    public async ValueTask<string?> FindRiskAsync(EncodingType type, CancellationToken cancellationToken)
    {
        Risks risks = await GetRisksAsync().WaitAsync(cancellationToken);
        return type == EncodingType.Compact ? risks.OfCompact : risks.OfBalanced;
    }

    private Task<Risks> GetRisksAsync()
    {
        CommitteeSnapshot committee = committees.Current;
        lock (_lock)
        {
            bool isOutdated = committee != _committee || clock.Underlying.GetElapsedTime(_startedAt) > Lifetime;
            if (_latest is null || _latest.IsFaulted || (_latest.IsCompleted && isOutdated))
            {
                (_previous, _committee, _startedAt) = (_latest, committee, clock.Underlying.GetTimestamp());
                _latest = Task.Run(() => RefreshAsync(committee), CancellationToken.None);
            }

            return !_latest.IsCompleted && _previous is { IsCompletedSuccessfully: true } ? _previous : _latest;
        }
    }

    private async Task<Risks> RefreshAsync(CommitteeSnapshot committee)
    {
        NodeDeviceBody[] reported = (await survey.ReadLayoutAsync()).Devices;
        HashSet<string> reporting = [.. reported.Select(static device => device.Node)];

        // A node whose process does not respond is assumed to keep its disks.
        _devices = [.. reported, .. _devices.Where(device => !reporting.Contains(device.Node))];
        (string, int)[] nodes = [.. committee.Members.Select(static member => (member.Name, member.Weight))];
        return new Risks(Margin.FindRisk(EncodingType.Compact, nodes, _devices), Margin.FindRisk(EncodingType.Balanced, nodes, _devices));
    }

    private sealed record Risks(string? OfCompact, string? OfBalanced);
}
