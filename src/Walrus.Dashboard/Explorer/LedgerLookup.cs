using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Transactions;

namespace Walrus.Dashboard.Explorer;

/// <summary>Finds the page for one of the ledger's identifiers.</summary>
internal static class LedgerLookup
{
    /// <summary>
    /// Returns the page for an id or a digest, or null if the term is none, or the state has no such account or object. Call this under the
    /// replica's lock.
    /// </summary>
    public static string? Find(LedgerMachine machine, string text)
    {
        ArgumentNullException.ThrowIfNull(machine);
        ArgumentNullException.ThrowIfNull(text);
        text = text.Trim();
        if (ObjectId.TryParse(text, out ObjectId id))
            return FindObject(machine, id) ?? FindProposal(machine, id) ?? FindAccount(machine, new Address(id.Bytes));
        bool isBlob = BlobId.TryParse(text, out BlobId blob);
        // Some strings are valid as both a digest and a blob id. Prefer the blob if the ledger has it.
        if (TransactionDigest.TryParse(text, out TransactionDigest digest) && !(isBlob && machine.FindBlob(blob) is not null))
            return $"ledger/transactions/{digest}";
        return isBlob ? $"blobs/{blob}" : null;
    }

    /// <summary>Returns the page of an object's node, blob or owner, or null if there is none.</summary>
    internal static string? FindObject(LedgerMachine machine, ObjectId id)
    {
        if (machine.FindNode(id) is not null)
            return Views.Notices.LinkOf(id);
        if (machine.FindSite(id) is not null)
            return $"collections/{id}";
        if (machine.FindBlobObject(id) is { } blob)
            return $"blobs/{blob.BlobId}";
        return machine.FindObject(id)?.Owner is { } owner ? $"ledger/accounts/{owner}" : null;
    }

    private static string? FindProposal(LedgerMachine machine, ObjectId id) =>
        machine.Proposals().Any(open => open.Id == id) ? $"ledger/objects/{id}" : null;

    private static string? FindAccount(LedgerMachine machine, Address address) =>
        machine.FindAccount(address) is not null || machine.OwnedObjects(address).Any() ? $"ledger/accounts/{address}" : null;
}
