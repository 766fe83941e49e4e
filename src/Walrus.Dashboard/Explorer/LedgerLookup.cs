using System.Globalization;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Transactions;

namespace Walrus.Dashboard.Explorer;

/// <summary>Finds the page for a search term.</summary>
internal static class LedgerLookup
{
    /// <summary>Returns the page's URL, or null if the term is not a ledger identifier. Call this under the replica's lock.</summary>
    public static string? Find(LedgerMachine machine, string text)
    {
        ArgumentNullException.ThrowIfNull(machine);
        ArgumentNullException.ThrowIfNull(text);
        text = text.Trim();
        if (ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out ulong height))
            return $"ledger/blocks/{height}";
        if (machine.Nodes().FirstOrDefault(node => string.Equals(node.Name, text, StringComparison.OrdinalIgnoreCase)) is { } named)
            return Views.Notices.LinkOf(named.Id);
        if (ObjectId.TryParse(text, out ObjectId id))
            return FindObject(machine, id) ?? $"ledger/accounts/{new Address(id.Bytes)}";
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
}
