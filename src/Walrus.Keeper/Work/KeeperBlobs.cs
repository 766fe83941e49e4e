using Walrus.Core.Encoding;
using Walrus.Gateway;
using Walrus.Gateway.Blobs;
using Walrus.Gateway.Publishing;
using Walrus.Grains.Contracts.Ledger;
using Walrus.Grains.Ledger;
using Walrus.Ledger.Accounting;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Transactions;

namespace Walrus.Keeper.Work;

/// <summary>The keeper's side of the ledger. Its blobs are permanent and shared, so that any later keeper can extend them.</summary>
internal sealed class KeeperBlobs(
    BlobServices services, GatewayOptions gateway, LedgerReplica replica, ILedgerOrderer ledger, AccountSubmitters submitters,
    KeeperSettings settings)
{
    private Publisher Publisher => field ??= services.Publishers.For(gateway.Account);

    /// <summary>Marks the copies that were stored for an order. A payer cannot forge it, and so claim that work has begun.</summary>
    public IdempotencyKey KeyOf(Bytes32 order) => new(settings.Key.Mark(order));

    /// <summary>The longest-lived shared permanent copy of each blob that has one.</summary>
    public SharedBlob[] FindCopies(IEnumerable<BlobId> blobs) =>
        replica.Read(machine => blobs.Select(machine.FindSharedCopy).OfType<SharedBlob>().ToArray());

    public bool IsCertified(BlobId blob) => replica.Read(machine => machine.IsCertified(blob));

    /// <summary>A blob that cannot be stored. The others would be paid for in vain.</summary>
    public BlobId? FindRefused(IEnumerable<BlobId> blobs) => replica.Read(machine => blobs.Cast<BlobId?>()
        .FirstOrDefault(blob => machine.FindBlob(blob!.Value)?.IsClosed == true || services.Blocklist?.Contains(blob.Value) == true));

    public async Task<IEnumerable<BlobId>> ListAsync(BlobId collection, CancellationToken cancellationToken) =>
        (await services.Collections.OpenAsync(collection, cancellationToken)).Blobs;

    /// <summary>The store's key follows from the order, so a registration from before a crash is used again.</summary>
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

    /// <summary>Extends those that end earlier. The ledger refuses a batch that was planned without knowing an earlier payment.</summary>
    public async Task ExtendAsync(IEnumerable<BlobId> blobs, Epoch end, CancellationToken cancellationToken)
    {
        await replica.RequireCaughtUpAsync(cancellationToken);
        long position = replica.Position;
        ulong price = replica.Read(static machine => machine.Prices.Storage);
        foreach (SharedBlob[] batch in FindCopies(blobs).Where(copy => copy.Blob.End < end).Chunk(TransactionLimits.MaxCommands / 2))
        {
            TransactionBuilder commands = new();
            foreach (SharedBlob copy in batch)
            {
                uint epochs = end.Value - copy.Blob.End.Value;
                if (Pricing.Storage(price, copy.Blob.Storage.Size, epochs) is > 0 and var cost)
                    commands.Add(new FundSharedBlob(copy.Id, cost));
                commands.Add(new ExtendSharedBlob(copy.Id, epochs));
            }

            PaymentFence fence = new(batch[0].Blob.BlobId, position);
            await submitters.For(gateway.Account)
                .SubmitOnceAsync(commands, submission => ledger.SubmitAsync(submission with { Fence = fence }));
        }
    }
}
