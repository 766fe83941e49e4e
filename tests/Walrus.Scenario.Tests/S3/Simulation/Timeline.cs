using System.Collections.Immutable;

namespace Walrus.S3.Tests.Simulation;

/// <summary>What the buckets held between two changes.</summary>
/// <param name="Time">A time on the network's clock by which the change was complete.</param>
/// <param name="Listed">The versions that have a name.</param>
/// <param name="Lost">Those that a restore was allowed to lose, and that <c>walrus s3 verify</c> has reported.</param>
/// <param name="Locked">Those whose lock was acknowledged.</param>
internal sealed record Moment(
    DateTimeOffset Time, ImmutableHashSet<ObjectVersion> Listed, ImmutableHashSet<ObjectVersion> Lost,
    ImmutableHashSet<ObjectVersion> Locked)
{
    /// <summary>Whether the change was <c>walrus restore --only names</c>.</summary>
    public bool HasRestoredNames { get; init; }

    public ImmutableHashSet<ObjectVersion> Intact => Listed.Except(Lost);
}

/// <summary>The model: every state that the buckets have had. A restore adds a moment like any other change.</summary>
internal sealed class Timeline
{
    private readonly List<Moment> _moments = [new(DateTimeOffset.MinValue, [], [], [])];

    public Moment Now => _moments[^1];

    public void Add(Moment moment) => _moments.Add(moment);

    public Moment At(DateTimeOffset time) => _moments.TakeWhile(moment => moment.Time <= time).Last();

    /// <summary>Returns the versions that were intact then, and that no deletion, overwrite or restore has removed since.</summary>
    public ImmutableHashSet<ObjectVersion> KeptSince(Moment first) =>
        Since(first).Aggregate(first.Intact, static (kept, moment) => kept.Intersect(moment.Intact));

    /// <summary>Like <see cref="KeptSince"/>, but includes the versions that only the names of another archive have displaced.</summary>
    public ImmutableHashSet<ObjectVersion> HeldSince(Moment first) => first.Intact.Except(
        Since(first).Zip(Since(first).Skip(1)).SelectMany(
            static change => change.Second.HasRestoredNames ? change.Second.Lost : change.First.Intact.Except(change.Second.Intact)));

    public ImmutableHashSet<ObjectVersion> ListedSince(Moment first) => [.. Since(first).SelectMany(static moment => moment.Listed)];

    private IEnumerable<Moment> Since(Moment first) => _moments.SkipWhile(moment => moment != first);
}
