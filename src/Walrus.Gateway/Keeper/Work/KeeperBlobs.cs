using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Evm.Chains;
using Walrus.Gateway.Blobs;
using Walrus.Gateway.Blobs.Renewing;
using Walrus.Gateway.Publishing;
using Walrus.Grains.Blobs;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Objects;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Gateway.Keeper.Work;

/// <summary>Manages the keeper's blobs on the ledger. They are permanent and shared, so that any later keeper can extend them.</summary>
internal sealed class KeeperBlobs(
    BlobServices services, ProcessAccount gateway, LedgerReplica replica, RenewalService renewals, KeeperSettings settings)
{
    public RenewalPayer Payer { get; } = new("endowments", gateway.Account);

    private Publisher Publisher => field ??= services.Publishers.For(gateway.Account);

    /// <summary>
    /// Returns the key that marks the copies stored for an order. A payer cannot forge the key to pretend that work has begun.
    /// </summary>
    public IdempotencyKey KeyOf(Bytes32 order) => new(settings.Key.Mark(order));

    /// <summary>Returns the longest-lived shared permanent copy of each blob that has one.</summary>
    public SharedBlob[] FindCopies(IEnumerable<BlobId> blobs) =>
        replica.Read(machine => blobs.Select(machine.FindSharedCopy).OfType<SharedBlob>().ToArray());

    /// <summary>Returns the copies that expire before the given epoch.</summary>
    public DueBlob[] FindDue(IEnumerable<BlobId> blobs, Epoch end) =>
        [.. FindCopies(blobs).Where(copy => copy.Blob.End < end).Select(copy => new DueBlob(copy.Id, end))];

    public bool IsCertified(BlobId blob) => replica.Read(machine => machine.IsCertified(blob));

    /// <summary>
    /// Explains why a blob cannot be stored or proven, in which case paying for the others would be wasted. Returns null if all can.
    /// The blocklist does not apply to renewals.
    /// </summary>
    public string? ExplainRefusal(IEnumerable<BlobId> blobs, bool isNew) => replica.Read(machine =>
    {
        foreach (BlobId blob in blobs)
        {
            BlobInfo? info = machine.FindBlob(blob);
            if (info is { IsClosed: true } || (isNew && services.Blocklist?.Contains(blob) == true))
                return $"the blob {blob} is blocked or invalid";
            if (info is { HasColumns: true })
                return $"the blob {blob} is {info.EncodingType.ToName()}, and contracts support only RS2";
        }

        return null;
    });

    public async Task<IEnumerable<BlobId>> ListAsync(BlobId collection, CancellationToken cancellationToken) =>
        (await services.UnfilteredCollections.OpenAsync(collection, cancellationToken)).Blobs;

    /// <summary>Stores a blob. The idempotency key is derived from the order, so a registration from before a crash is reused.</summary>
    public async Task StoreAsync(IBlobSource source, Bytes32 order, Epoch end, CancellationToken cancellationToken)
    {
        IdempotencyKey key = KeyOf(order);
        StoreRequest request = new()
        {
            Epochs = end.Value - replica.Read(static machine => machine.Epoch).Value,
            Permanent = true,
            Share = true,
            Force = true,
            Receiver = null,
            ReuseResources = false,
            Key = key,
            Attributes = key.AddTo(BlobAttributes.Empty),
        };
        await Publisher.StoreAsync(source, request, Publisher.Now(), cancellationToken);
    }

    /// <summary>Extends the blobs that expire before the end epoch that a proof requires.</summary>
    /// <exception cref="ChainException">A blob could not be extended.</exception>
    public async Task ExtendAsync(IReadOnlyList<BlobId> blobs, Epoch end, CancellationToken cancellationToken)
    {
        await replica.RequireCaughtUpAsync(cancellationToken);
        RenewalResult result = await renewals.RenewAsync(Payer with { CannotWait = true }, FindDue(blobs, end), cancellationToken);
        if (FindDue(blobs, end).Length > 0)
            throw new ChainException($"Not all blobs could be extended to epoch {end}. {result.Failure}".TrimEnd());
    }
}
