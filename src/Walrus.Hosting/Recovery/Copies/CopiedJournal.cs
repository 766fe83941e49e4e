using Walrus.Hosting.Stores;

namespace Walrus.Hosting.Recovery.Copies;

/// <summary>Reads the journal of a recovery copy for a restore or a cluster's recovery.</summary>
internal static class CopiedJournal
{
    public static async Task<KeptJournal> ReadAsync(StoredCopy copy, CancellationToken cancellationToken) => new(
        copy.ReadKeptAsync(cancellationToken), await copy.GetFirstAsync(cancellationToken), copy.ReadBeginningAsync(cancellationToken));
}
