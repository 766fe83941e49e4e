using Walrus.Core.Identifiers;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Objects;

namespace Walrus.Ledger.Publishing;

/// <summary>
/// Finds the sites and kept (automatically renewed) collections that expire next. Their order depends on the storage price, so it cannot be
/// indexed. Instead, each step examines one page of objects along with the previous step's results. This class is not thread-safe.
/// </summary>
/// <param name="count">The length of each list in the result.</param>
/// <param name="pageSize">
/// The number of objects that a step examines. If there are no more objects than this, every result is exact.
/// </param>
internal sealed class ExpirySurvey(int count = 10, int pageSize = 1000)
{
    private ExpiryReport _last = new(Next: [], Offline: [], IsComplete: false);
    private ObjectId? _after;

    /// <summary>Returns the part of a collection that expires first, which the ledger does not know.</summary>
    public Func<BlobId, BlobId> FindEarliestPart { get; init; } = static root => root;

    public ExpiryReport Step(LedgerMachine machine)
    {
        ObjectId[] page = [.. machine.Published.SitesAndKept.List(owner: null, _after).Take(pageSize + 1)];
        _after = page.Length > pageSize ? page[pageSize - 1] : null;

        IEnumerable<ObjectId> known = _last.Next.Concat(_last.Offline).Select(static expiry => expiry.Object);
        PublishedExpiry[] found = [.. Examine(machine, page.Take(pageSize).Union(known))];
        IEnumerable<PublishedExpiry> next = found
            .Where(static expiry => expiry.End is not null)
            .OrderBy(static expiry => (expiry.End, expiry.Object));
        IEnumerable<PublishedExpiry> offline = found
            .Where(static expiry => expiry is { End: null, Site: not null })
            .OrderByDescending(static expiry => (expiry.Site!.Moved, expiry.Object));

        _last = new ExpiryReport([.. next.Take(count)], [.. offline.Take(count)], _last.IsComplete || _after is null);
        return _last;
    }

    /// <summary>
    /// Computes the expiries of the given objects, looking up each collection only once. Returns one entry per site, and one entry for each
    /// kept collection that has no site.
    /// </summary>
    private IEnumerable<PublishedExpiry> Examine(LedgerMachine machine, IEnumerable<ObjectId> objects)
    {
        var keeping = Keeping.Of(machine);
        IEnumerable<PublishedExpiry> subjects = objects.Select(id => FindSubject(machine, id)).OfType<PublishedExpiry>();
        foreach (IGrouping<BlobId, PublishedExpiry> group in subjects.GroupBy(static subject => subject.Collection))
        {
            Holding root = machine.FindHolding(group.Key, owner: null);
            BlobId earliest = root.End is null ? group.Key : FindEarliestPart(group.Key);
            Holding part = earliest == group.Key ? root : machine.FindHolding(earliest, owner: null);
            Epoch? end = part.End is null || EndOf(part) < EndOf(root) ? EndOf(part) : EndOf(root);
            IEnumerable<PublishedExpiry> sites = group.Where(static subject => subject.Site is not null);
            foreach (PublishedExpiry subject in root.Kept is null ? sites : sites.DefaultIfEmpty(group.First()))
                yield return subject with { End = end, IsKept = root.Kept is not null && part.Kept is not null };
        }

        Epoch? EndOf(Holding blob) =>
            blob.Kept is { } kept && keeping.FundedUntil(kept) is var funded && funded > blob.End ? funded : blob.End;
    }

    /// <summary>Describes the site or collection with this id. Returns null for a site that has been deleted.</summary>
    private static PublishedExpiry? FindSubject(LedgerMachine machine, ObjectId id)
    {
        LedgerObject? item = machine.PeekObject(id);
        if ((item is SharedBlob shared ? shared.Blob : item) is not BlobObject blob)
            return null;
        SitePointer? site = machine.FindSite(id);
        return new PublishedExpiry(id, site?.Collection ?? blob.BlobId, site, blob.Owner, blob.Attributes ?? BlobAttributes.Empty);
    }
}

/// <summary>The results of an <see cref="ExpirySurvey"/>.</summary>
/// <param name="Next">The sites and kept collections that expire next, earliest first.</param>
/// <param name="Offline">The sites whose collection is gone or lacks a part, most recently updated first.</param>
/// <param name="IsComplete">False until every object has been examined once.</param>
internal sealed record ExpiryReport(PublishedExpiry[] Next, PublishedExpiry[] Offline, bool IsComplete);

/// <summary>The expiry of a site or a kept collection.</summary>
/// <param name="Object">The site's object, or the shared object of a kept collection's root blob.</param>
/// <param name="Site">The site's pointer, or null for a kept collection.</param>
/// <param name="Owner">The site's owner.</param>
/// <param name="Attributes">The object's attributes, which hold a collection's name.</param>
internal sealed record PublishedExpiry(ObjectId Object, BlobId Collection, SitePointer? Site, Address? Owner, BlobAttributes Attributes)
{
    /// <summary>
    /// The end epoch, including the renewals that the funds can pay for at the current price. Null if a part is gone.
    /// </summary>
    public Epoch? End { get; init; }

    public bool IsKept { get; init; }
}
