namespace Walrus.Storage.Postgres.Failover;

/// <summary>
/// Decides from the hosts' answers which one to use. A primary that was frozen or cut off may not know that it has been replaced, so the
/// latest timeline wins. This only chooses among hosts: whether a database has lost commits is judged by its content.
/// </summary>
internal sealed class PrimaryChoice(int hosts)
{
    /// <summary>How long the first primary to answer waits for the other hosts, because one of them may have a later timeline.</summary>
    public static readonly TimeSpan FirstWait = TimeSpan.FromSeconds(1);

    /// <summary>How long a timeline that was last seen keeps earlier ones out. A restored database has an earlier one for good.</summary>
    public static readonly TimeSpan Memory = TimeSpan.FromSeconds(30);

    private readonly HostRole?[] _roles = new HostRole?[hosts];
    private (long Timeline, TimeSpan SeenAt) _latest;
    private TimeSpan? _firstClaim;

    /// <summary>The index of the primary. One that stops answering is kept until there is another, because it may only be slow.</summary>
    public int? Primary { get; private set; }

    /// <summary>The last answer of each host, or null before its first.</summary>
    public IReadOnlyList<HostRole?> Roles => _roles;

    public bool HasHeardAll => !_roles.Contains(null);

    /// <summary>Returns whether an answer is that of a primary which has not been replaced.</summary>
    public bool IsCurrent(HostRole role) => role.Timeline == _latest.Timeline;

    /// <param name="now">The time since any fixed moment.</param>
    public void Hear(int host, HostRole role, TimeSpan now)
    {
        _roles[host] = role;
        if (role.Timeline is { } timeline && (timeline >= _latest.Timeline || now - _latest.SeenAt > Memory))
            _latest = (_roles.Max(static other => other?.Timeline) ?? timeline, now);
        if (role.Timeline is not null)
            _firstClaim ??= now;
        if (!HasHeardAll && now - (_firstClaim ?? now) < FirstWait)
            return;

        int[] candidates = [.. Enumerable.Range(0, _roles.Length).Where(index => _roles[index]?.Timeline == _latest.Timeline)];
        if (Primary is { } current && (candidates.Contains(current) || (candidates is [] && _roles[current] != HostRole.Standby)))
            return;
        Primary = candidates is [var first, ..] ? first : null;
    }
}
