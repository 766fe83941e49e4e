using System.Collections.Concurrent;
using Walrus.Dashboard.Watching;

namespace Walrus.Dashboard.Views;

/// <summary>
/// The network as the pages show it at one moment. Each part is computed when a viewer first wants it, and then shared by all.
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

    /// <summary>The data that it is computed from.</summary>
    public NetworkMoment Moment => moment;

    /// <summary>The epoch's progress.</summary>
    public EpochClock Clock => _clock.Value;

    /// <summary>When epochs begin.</summary>
    public EpochCalendar Calendar { get; } = new(moment);

    /// <summary>Whether data is safe.</summary>
    public NetworkHealth Health => _health.Value;

    /// <summary>The problems that need attention, worst first.</summary>
    public IReadOnlyList<Notice> Notices => _notices.Value;

    /// <summary>How much there is of everything.</summary>
    public IReadOnlyList<Figure> Figures => _figures.Value;

    /// <summary>The assignment of shards to nodes.</summary>
    public ShardMap Shards => _shards.Value;

    /// <summary>The storage nodes, members first.</summary>
    public IReadOnlyList<NodeView> Nodes => _nodes.Value;

    /// <summary>The storage challenge of an epoch; null when nothing is known of it.</summary>
    public ChallengeView? ChallengeOf(uint epoch) => _challenges.GetOrAdd(epoch, number => ChallengeView.Of(moment, number));
}
