using Walrus.Client.Json;

namespace Walrus.Runtime.Operations.Notifying;

/// <summary>
/// The messages that the receiver has called invalid. They wait aside, so that they hold up no other. The fault may be the receiver's, so
/// each is tried again after every pause. Its last try comes once the receiver has accepted something, or its incident has come back.
/// </summary>
internal sealed class RejectedMessages(TimeSpan pause)
{
    private readonly HashSet<(string Id, long Order)> _aside = [], _onTrial = [];
    private TimeSpan _retriesAt;
    private int _accepted;

    public bool IsAside(NoticeBody notice) => _aside.Contains(KeyOf(notice));

    /// <param name="accepted">How many messages the receiver has accepted so far.</param>
    /// <param name="known">The notices that the book still has, in their order.</param>
    /// <param name="now">The time since any fixed moment.</param>
    public void Review(int accepted, NoticeBody[] known, TimeSpan now)
    {
        if (accepted != _accepted)
            _onTrial.UnionWith(_aside);
        _accepted = accepted;

        // If an end arrived after the next beginning, the receiver would take an ongoing incident for resolved.
        _onTrial.UnionWith(known.Where(static notice => notice.CountUnsent() > 0).GroupBy(static notice => notice.Key)
            .SelectMany(static times => times.SkipLast(1)).Where(IsAside).Select(KeyOf));
        _aside.RemoveWhere(key => now >= _retriesAt || _onTrial.Contains(key));
        _aside.IntersectWith(known.Select(KeyOf));
        _onTrial.IntersectWith(known.Select(KeyOf));
    }

    /// <summary>Sets a message aside, unless this was its last try, or the end of its incident waits behind it.</summary>
    public bool TrySetAside(NoticeBody[] message, TimeSpan now)
    {
        if (message.All(notice => _onTrial.Contains(KeyOf(notice)) || notice.CountUnsent() > 1))
            return false;
        if (_aside.Count == 0)
            _retriesAt = now + pause;
        _aside.UnionWith(message.Select(KeyOf));
        _onTrial.ExceptWith(message.Select(KeyOf));
        return true;
    }

    private static (string, long) KeyOf(NoticeBody notice) => (notice.Id, notice.Order);
}
