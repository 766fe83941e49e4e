namespace Walrus.Runtime.Operations.Notifying;

/// <summary>Where the messages about incidents go. This is not a record, because a record would print the secret URL.</summary>
/// <param name="findLink">Returns the page that lists the incidents, or null if this process knows of none.</param>
internal sealed class NotifySettings(Uri url, bool isCluster, Func<Uri?> findLink)
{
    public Uri Url => url;

    public bool IsCluster => isCluster;

    public Uri? Link => findLink();
}

/// <summary>The times that decide when a message is sent.</summary>
internal sealed record NoticeTimes
{
    /// <summary>How often the processes are asked for their incidents.</summary>
    public TimeSpan Period { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How long a beginning or an end must hold. Meanwhile, the cause of a consequence shows up, and a restart passes.</summary>
    public TimeSpan Settle { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>An incident that comes back within this time is a repeat. It ends only once it has stayed away for this long.</summary>
    public TimeSpan Calm { get; init; } = TimeSpan.FromMinutes(15);

    /// <summary>How long a message that the receiver has called invalid waits for its next try, if nothing else is accepted.</summary>
    public TimeSpan Aside { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>How long a restarted process may need to find a problem again, besides the problem's grace period.</summary>
    public TimeSpan WarmUp { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>How long to wait for a process that has vanished with an ongoing incident.</summary>
    public TimeSpan Patience { get; init; } = TimeSpan.FromHours(1);

    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(10);
}
