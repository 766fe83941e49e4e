using System.Globalization;
using Walrus.Core.Identifiers;
using Walrus.Storage.Slivers;

namespace Walrus.Storage.Azure.Slivers;

/// <summary>
/// Builds the names of a store's blobs. All names except that of the identity blob include the store id, so a wiped store never sees blobs
/// that were left by its predecessor.
/// </summary>
/// <param name="prefix">The prefix of all names.</param>
internal sealed class AzureNames(string prefix, Guid storeId)
{
    private readonly string _store = $"{prefix}{storeId:N}/";

    /// <summary>Returns the name of the blob that holds the store id.</summary>
    public static string Identity(string prefix) => prefix + "store";

    /// <summary>The prefix of all blob names of the store.</summary>
    public string Everything => _store;

    /// <summary>Returns the name of an entry's blob.</summary>
    public string Entry(EntryKey key) =>
        string.Create(CultureInfo.InvariantCulture, $"{_store}entry/{Convert.ToHexStringLower(key.Blob.Bytes.ToArray())}/{key.Slot:x8}");

    /// <summary>Returns the name of the empty marker blob that records an end epoch. These names sort by epoch.</summary>
    public string End(Epoch end, BlobId blob) =>
        string.Create(CultureInfo.InvariantCulture, $"{_store}end/{end.Value:D10}/{Convert.ToHexStringLower(blob.Bytes.ToArray())}");

    /// <summary>Parses the name of an end epoch marker.</summary>
    public bool TryParseEnd(string name, out Epoch end, out BlobId blob)
    {
        (end, blob) = (default, default);
        if (Parts(name) is not ["end", { Length: 10 } epoch, { Length: 64 } id] || !TryParseBlob(id, out blob)
            || !uint.TryParse(epoch, NumberStyles.None, CultureInfo.InvariantCulture, out uint number) || number == 0)
            return false;
        end = new Epoch(number);
        return true;
    }

    private string[] Parts(string name) => name.StartsWith(_store, StringComparison.Ordinal) ? name[_store.Length..].Split('/') : [];

    private static bool TryParseBlob(string hex, out BlobId blob)
    {
        byte[] bytes = new byte[Bytes32.Length];
        bool isHex = Convert.FromHexString(hex, bytes, out _, out int written) == System.Buffers.OperationStatus.Done
            && written == bytes.Length;
        blob = isHex ? new BlobId(bytes) : default;
        return isHex;
    }
}
