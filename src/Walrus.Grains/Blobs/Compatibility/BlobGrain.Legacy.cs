using Walrus.Core.Identifiers;
using Walrus.Grains.Contracts.Blobs;
using Walrus.Grains.Contracts.Ledger;
using Walrus.Ledger.Blobs;

namespace Walrus.Grains.Blobs;

// A gateway of a release without IBlobStoreGrain calls these methods while its own silo shuts down.
internal sealed partial class BlobGrain : IBlobGrain
{
    public async Task<StorePlan> PlanAsync(StoreIntent intent)
    {
        await replica.RequireCaughtUpAsync();
        (Epoch now, BlobInfo? info) = replica.Read(machine => (machine.Epoch, machine.FindBlob(Blob)));
        if (info?.Invalid is { } invalid)
            return new StorePlan(null, new LedgerEventId(invalid.Event.TransactionDigest.ToString(), invalid.Event.EventIndex));
        if (intent is { Permanent: true, Force: false } && info?.PermanentCertified is { } copy && copy.End >= now.Plus(intent.Epochs))
            return new StorePlan(
                new CertifiedCopy(copy.End, new LedgerEventId(copy.Event.TransactionDigest.ToString(), copy.Event.EventIndex)), null);
        return new StorePlan(null, null);
    }

    public Task<SubmissionReply> RegisterAsync(Guid operation, LedgerSubmission registration) => ledger.SubmitAsync(registration);

    // Lagging nodes need no notification, because they see the certificate on the ledger.
    public Task<SubmissionReply> CertifyAsync(Guid operation, LedgerSubmission certification, string[] lagging) =>
        ledger.SubmitAsync(certification);

    private BlobId Blob => BlobId.Parse(this.GetPrimaryKeyString());
}
