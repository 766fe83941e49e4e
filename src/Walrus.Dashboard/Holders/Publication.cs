using Walrus.Core.Identifiers;
using Walrus.Dashboard.Views;
using Walrus.Ledger;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Publishing;

namespace Walrus.Dashboard.Holders;

/// <summary>One of an account's sites or collections. Each consists of several objects, which the wallet never offers one by one.</summary>
/// <param name="Object">The site, or the object of the collection's root.</param>
/// <param name="MayExtend">Whether the account owns the collection. A kept collection has no owner.</param>
internal sealed record Publication(ObjectId Object, BlobId Collection, string? Name, bool IsSite, bool MayExtend, bool MayDelete)
{
    // Expired roots stay on the ledger, and the scan holds the replica's lock.
    private const int MaxScanned = 1000;

    /// <summary>Whether an object is a site, or a root or a part of a collection.</summary>
    public static bool Includes(BlobObject item) => SitePointer.Of(item.Attributes) is not null
        || item.Attributes?.Find(PublishedObjects.TypeAttribute) is PublishedObjects.RootType or PublishedObjects.PartType;

    /// <summary>Lists the sites, and then the collections that none of them shows. Call this under the replica's lock.</summary>
    public static Publication[] List(LedgerMachine machine, Address owner, int count)
    {
        Publication[] sites = [.. machine.Published.Sites.List(owner, after: null).Take(count).Select(OfSite)];
        IEnumerable<Publication> collections =
            from id in machine.Published.Collections.List(owner, after: null).Take(MaxScanned)
                .Concat(machine.Published.CollectionsKeptBy(owner, after: null).Take(MaxScanned))
            let root = machine.FindBlobObject(id)!
            where root.End > machine.Epoch && !sites.Any(site => site.Collection == root.BlobId)
            select new Publication(id, root.BlobId, FileLabel.Of(root.Attributes).Name, IsSite: false, Owns(root.BlobId), root.Deletable);
        return [.. sites.Concat(collections.DistinctBy(static collection => collection.Collection)).Take(count)];

        Publication OfSite(ObjectId id)
        {
            SitePointer site = machine.FindSite(id)!;
            return new Publication(id, site.Collection, site.Name, IsSite: true, Owns(site.Collection), MayDelete: true);
        }

        bool Owns(BlobId collection) => machine.FindHolding(collection, owner) is { Owned: [_, ..], Kept: null };
    }
}
