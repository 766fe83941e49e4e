using Walrus.Core.Identifiers;
using Walrus.Dashboard.Views;
using Walrus.Ledger;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Publishing;

namespace Walrus.Dashboard.Contents;

/// <summary>A row in a list of collections or sites.</summary>
/// <param name="Object">The id of the site, or of the root's blob object.</param>
/// <param name="Name">The display name, if there is one.</param>
internal sealed record CollectionView(ObjectId Object, BlobId Collection, string? Name)
{
    // The maximum number of objects to scan for one page. Expired objects stay on the ledger, and the scan holds the replica's lock.
    private const int MaxSkipped = 5000;

    /// <summary>Returns a page of the collections that have not expired, and the cursor for the next page.</summary>
    public static (CollectionView[] Rows, ObjectId? Next) ListCollections(LedgerMachine machine, ObjectId? after, int count)
    {
        List<CollectionView> rows = [];
        foreach ((int index, ObjectId id) in machine.Published.Collections.List(owner: null, after).Index())
        {
            if (rows.Count == count || index == MaxSkipped)
                return ([.. rows], after);
            if (machine.FindBlobObject(id) is { } root && root.End > machine.Epoch && !rows.Exists(row => row.Collection == root.BlobId))
                rows.Add(new CollectionView(id, root.BlobId, NameOf(root)));
            after = id;
        }

        return ([.. rows], null);
    }

    public static (CollectionView[] Rows, ObjectId? Next) ListSites(LedgerMachine machine, ObjectId? after, int count)
    {
        ObjectId[] ids = [.. machine.Published.Sites.List(owner: null, after).Take(count + 1)];
        return ([.. ids.Take(count).Select(id => OfSite(id, machine.FindSite(id)!))], ids.Length > count ? ids[count - 1] : null);

        CollectionView OfSite(ObjectId id, SitePointer site) => new(id, site.Collection, site.Name);
    }

    private static string? NameOf(BlobObject root) => FileLabel.Of(root.Attributes).Name;
}
