using System.Security.Cryptography;
using System.Text;
using Walrus.Client.Json;

namespace Walrus.Runtime.Operations.Notifying;

/// <summary>
/// Remembers which messages are due, and which the receiver has accepted. A notice only ever moves forward, so the processes of a cluster
/// can merge their books in any order. It uses no files and no clock. Any thread may read it, but only one may change it.
/// </summary>
internal sealed class NoticeBook
{
    /// <summary>How many incidents that are over it keeps, whether or not they were sent.</summary>
    public const int MaxClosed = 100;

    // More equal messages than this are sent as one, so that a lost rack does not fill the channel.
    private const int MaxSeparate = 3;

    private volatile NoticeBody[] _notices = [];

    /// <summary>The notices in their order. Every change makes a new array.</summary>
    public NoticeBody[] Notices => _notices;

    /// <summary>How many messages were dropped to keep the book bounded.</summary>
    public int Dropped { get; private set; }

    private long NextOrder => _notices is [.., var last] ? last.Order + 1 : 1;

    public int CountUnsent() => _notices.Sum(static notice => notice.CountUnsent());

    /// <summary>Notes that an incident has begun, or that an event has happened.</summary>
    /// <param name="isHistory">Whether it needs no message.</param>
    public void Begin(string key, IncidentBody incident, bool isRepeat = false, bool isHistory = false)
    {
        byte[] hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{NextOrder} {incident.StartMs} {key}"));
        string id = Convert.ToHexStringLower(hash, 0, 8);
        Merge([new NoticeBody(id, key, NextOrder, incident, Sent: isHistory ? 1 : 0, IsRepeat: isRepeat)]);
    }

    /// <summary>Notes an end under the problem that the receiver knows. After a restart, a failed disk is called missing.</summary>
    public void End(NoticeBody notice, IncidentBody last, bool isAbandoned) =>
        Merge([notice with { Order = NextOrder, Last = last with { Problem = notice.First.Problem }, IsAbandoned = isAbandoned }]);

    /// <summary>Closes a notice without a message, and begins one for the worse state that its incident has reached.</summary>
    public void Replace(NoticeBody notice, IncidentBody worse)
    {
        Merge([notice with { Order = NextOrder, Last = notice.First, Sent = 2 }]);
        Begin(notice.Key, worse);
    }

    public void NoteSent(IEnumerable<NoticeBody> sent) => Merge(sent.Select(static notice => notice with { Sent = notice.Sent + 1 }));

    /// <summary>Returns the notices of the next message, or none if nothing is due.</summary>
    public NoticeBody[] ListNext(Func<NoticeBody, bool>? isAside = null)
    {
        // An incident that has come back waits for the messages of its previous time.
        NoticeBody[] due =
            [.. _notices.Where(notice => notice.CountUnsent() > 0 && isAside?.Invoke(notice) != true).DistinctBy(static one => one.Key)];
        if (due is not [var first, ..])
            return [];
        NoticeBody[] alike = Array.FindAll(due, notice => KindOf(notice) == KindOf(first));
        return alike.Length > MaxSeparate ? alike : [first];
    }

    /// <summary>Takes over whatever the given notices know and this book does not.</summary>
    public void Merge(IEnumerable<NoticeBody> others)
    {
        NoticeBody[] all =
        [
            .. _notices.Concat(others).GroupBy(static notice => notice.Id).Select(Combine)
                .OrderBy(static notice => notice.Order).ThenBy(static notice => notice.Id, StringComparer.Ordinal),
        ];
        NoticeBody[] excess = [.. all.Where(static notice => !notice.IsOpen()).SkipLast(MaxClosed)];
        Dropped += excess.Intersect(_notices).Sum(static notice => notice.CountUnsent());
        NoticeBody[] kept = [.. all.Except(excess)];
        if (!kept.SequenceEqual(_notices))
            _notices = kept;
    }

    private static (string, int, bool) KindOf(NoticeBody notice) => (notice.First.Problem, notice.Sent, notice.IsAbandoned);

    private static NoticeBody Combine(IEnumerable<NoticeBody> copies) =>
        copies.MaxBy(static copy => copy.Order)! with { Sent = copies.Max(static copy => copy.Sent) };
}
