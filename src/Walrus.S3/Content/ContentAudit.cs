using Walrus.Core.Identifiers;
using Walrus.S3.Model;

namespace Walrus.S3.Content;

/// <summary>A problem with a blob. Unless the blob is lost, it can still be read.</summary>
internal sealed record BlobTrouble(bool IsLost, string Reason);

/// <summary>Checks whether S3's blobs are still recorded on the ledger and stored on the nodes.</summary>
internal sealed class ContentAudit(BlobAccount account, BlobNetwork network, LockTerms terms, SliverCensus census)
{
    /// <summary>Checks a blob against the ledger and the nodes. Returns the problem, or null if there is none.</summary>
    public async Task<BlobTrouble?> CheckAsync(BlobLocation blob, CancellationToken cancellationToken)
    {
        // Catch up with the ledger, because another gateway may have just stored the blob.
        if (!account.Holds(blob.Object))
            await account.CatchUpAsync(cancellationToken);
        if (network.IsBlocked(blob.Blob))
            return new BlobTrouble(IsLost: true, "the blob is blocked");
        if (!account.IsCertified(blob.Blob))
            return new BlobTrouble(IsLost: true, "the ledger does not have the blob, or it has expired");
        return await census.CheckAsync(blob.Blob, cancellationToken) ?? CheckLifetime(blob.Object);
    }

    private BlobTrouble? CheckLifetime(ObjectId id) => account.Find(id) switch
    {
        _ when !account.Holds(id) => new BlobTrouble(IsLost: false, "the S3 account does not own the blob, so it cannot extend it"),
        { End: var end } blob when end <= account.Epoch.Plus(blob.Deletable ? account.MaxEpochs / 4 : terms.Margin / 2) =>
            new BlobTrouble(IsLost: false, $"the blob was not extended, and ends in epoch {end}"),
        _ => null,
    };
}
