using System.Collections.Concurrent;
using Walrus.Dashboard.Watching;

namespace Walrus.Dashboard.Views;

/// <summary>
/// The view of the network at one moment that the pages display. Each part is computed on first use and then shared by all viewers.
/// </summary>
public sealed class NetworkView(NetworkMoment moment)
{
    private readonly Lazy<EpochClock> _clock = new(() => EpochClock.Of(moment));
    private readonly Lazy<NetworkHealth> _health = new(() => NetworkHealth.Of(moment));
    private readonly Lazy<IReadOnlyList<Notice>> _notices = new(() => Views.Notices.Of(moment));
    private readonly Lazy<IReadOnlyList<Figure>> _figures = new(() => Views.Figures.Of(moment));
    private readonly Lazy<ShardMap> _shards = new(() => ShardMap.Of(moment));
    private readonly Lazy<IReadOnlyList<NodeView>> _nodes = new(() => NodeView.All(moment));

    private readonly ConcurrentDictionary<uint, ChallengeView?> _challenges = new();

    /// <summary>The data that the view is computed from.</summary>
    public NetworkMoment Moment => moment;

    /// <summary>The epoch's progress.</summary>
    public EpochClock Clock => _clock.Value;

    /// <summary>The start times of epochs.</summary>
    public EpochCalendar Calendar { get; } = new(moment);

    /// <summary>The network's health.</summary>
    public NetworkHealth Health => _health.Value;

    /// <summary>The problems that need attention, worst first.</summary>
    public IReadOnlyList<Notice> Notices => _notices.Value;

    /// <summary>The alerts, sorted by their causes.</summary>
    internal Causes Causes => field ??= Causes.Of(this);

    /// <summary>The network's key statistics.</summary>
    public IReadOnlyList<Figure> Figures => _figures.Value;

    /// <summary>The assignment of shards to nodes.</summary>
    public ShardMap Shards => _shards.Value;

    /// <summary>The storage nodes, members first.</summary>
    public IReadOnlyList<NodeView> Nodes => _nodes.Value;

    /// <summary>Returns an epoch's storage challenge, or null if there is no information about it.</summary>
    internal ChallengeView? ChallengeOf(uint epoch) => _challenges.GetOrAdd(epoch, number => ChallengeView.Of(moment, number));
}
