using System.Collections.Immutable;

namespace Walrus.Scenario.Tests.S3.Simulation;

/// <summary>The state of the buckets after a change.</summary>
/// <param name="Time">A time on the network's clock by which the change was complete.</param>
/// <param name="Listed">The versions that appear in bucket listings.</param>
/// <param name="Lost">
/// The versions that a restore was allowed to lose. They are still listed, but <c>walrus s3 verify</c> reports them as lost.
/// </param>
/// <param name="Locked">The versions for which the server acknowledged a lock.</param>
internal sealed record Moment(
    DateTimeOffset Time, ImmutableHashSet<ObjectVersion> Listed, ImmutableHashSet<ObjectVersion> Lost,
    ImmutableHashSet<ObjectVersion> Locked)
{
    /// <summary>Whether the change was <c>walrus restore --only names</c>.</summary>
    public bool HasRestoredNames { get; init; }

    public ImmutableHashSet<ObjectVersion> Intact => Listed.Except(Lost);
}

/// <summary>The history of the buckets' states. Every change, including a restore, appends a <c>Moment</c>.</summary>
internal sealed class Timeline
{
    private readonly List<Moment> _moments = [new(DateTimeOffset.MinValue, [], [], [])];

    public Moment Now => _moments[^1];

    public void Add(Moment moment) => _moments.Add(moment);

    public Moment At(DateTimeOffset time) => _moments.TakeWhile(moment => moment.Time <= time).Last();

    /// <summary>Returns the versions that were intact at the given moment and have stayed intact ever since.</summary>
    public ImmutableHashSet<ObjectVersion> KeptSince(Moment first) =>
        Since(first).Aggregate(first.Intact, static (kept, moment) => kept.Intersect(moment.Intact));

    /// <summary>
    /// Like <see cref="KeptSince"/>, but also includes the versions that were removed by <c>walrus restore --only names</c>.
    /// </summary>
    public ImmutableHashSet<ObjectVersion> HeldSince(Moment first) => first.Intact.Except(
        Since(first).Zip(Since(first).Skip(1)).SelectMany(
            static change => change.Second.HasRestoredNames ? change.Second.Lost : change.First.Intact.Except(change.Second.Intact)));

    public ImmutableHashSet<ObjectVersion> ListedSince(Moment first) => [.. Since(first).SelectMany(static moment => moment.Listed)];

    private IEnumerable<Moment> Since(Moment first) => _moments.SkipWhile(moment => moment != first);
}
