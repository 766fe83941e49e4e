using System.Threading.RateLimiting;
using Walrus.Client.Reading;
using Walrus.Client.Writing;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Gateway.Blobs.Renewing;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Objects;
using Walrus.Runtime.Http;
using Walrus.S3.Model;
using Walrus.Storage.Spooling;

namespace Walrus.S3.Content;

/// <summary>Makes existing blobs permanent, and pays for them until a lock expires.</summary>
internal sealed class PermanentBlobs(
    BlobAccount account, BlobNetwork network, BlobWriter writer, BlobSizes sizes, LockTerms terms, SpoolSpace space)
{
    // Versions that share a quilt are often locked at the same time. These limiters ensure that the quilt is paid for only once.
    private readonly ConcurrencyLimiter[] _registering = [.. Enumerable.Range(0, 8).Select(static _ => Limiters.Create(1, int.MaxValue))];
    private readonly ConcurrencyLimiter _extending = Limiters.Create(1, waiting: int.MaxValue);

    /// <summary>Whether the bytes are in a permanent blob that the account can extend.</summary>
    public bool Holds(BlobLocation? location) => location is not null && account.FindHeld(location.Object) is { Deletable: false };

    /// <summary>
    /// Finds the best permanent object of a blob. The account's own is preferred, but any other is accepted, even if it was burned.
    /// </summary>
    public BlobObjectInfo? Find(BlobId blob) => account.ListCertifiedObjects(blob).Where(static known => !known.Deletable)
        .MaxBy(known => (account.Holds(known.Id), known.End.Value));

    /// <summary>
    /// Returns the placement of a permanent blob of the given size, regardless of its owner, or null if the network has no permanent copy.
    /// </summary>
    public Placement? Place(BlobId blob, long size, long lockedEpoch)
    {
        if (Find(blob) is not { } found)
            return null;
        BucketEncoding encoding = account.EncodingOf(blob);
        return new Placement(new BlobLocation(blob, found.Id, Columns: null, found.End.Value), sizes.UnitsOfBlob(size, encoding), size)
        {
            Encoding = encoding,
            LockedEpoch = lockedEpoch,
        };
    }

    /// <summary>
    /// Registers a permanent blob object for a certified blob in this account. The bytes are uploaded only if nodes lack them.
    /// </summary>
    public async Task<Placement> AdoptAsync(BlobId blob, long lockedEpoch, CancellationToken cancellationToken)
    {
        using RateLimitLease turn = await _registering[(uint)blob.GetHashCode() % _registering.Length].AcquireAsync(1, cancellationToken);
        return Find(blob) is { } known && account.FindHeld(known.Id) is { } owned
            ? BlobNetwork.Place(owned, (long)owned.Size) with { LockedEpoch = lockedEpoch }
            : (await RegisterAsync(blob, lockedEpoch, cancellationToken))[0];
    }

    /// <summary>Extends each of the account's blob objects until its locks end, or as far as the ledger allows.</summary>
    public async Task ExtendAsync(IReadOnlyDictionary<ObjectId, long> lockedEpochs, CancellationToken cancellationToken)
    {
        if (!lockedEpochs.Any(blob => FindExtension(blob.Key, blob.Value) is not null))
            return;

        using RateLimitLease turn = await _extending.AcquireAsync(1, cancellationToken);
        await account.CatchUpAsync(cancellationToken);
        DueBlob[] extensions = [.. lockedEpochs.Select(blob => FindExtension(blob.Key, blob.Value)).OfType<DueBlob>()];
        double cost = extensions.Sum(CostOf);
        await account.RequireFundsAsync(ulong.CreateSaturating(cost), "that is the cost of this lock");
        await account.ExtendNowAsync(extensions, cancellationToken);
    }

    private DueBlob? FindExtension(ObjectId id, long lockedEpoch)
    {
        BlobObject blob = account.FindHeld(id) ?? throw S3Exception.SlowDown($"The S3 account has just lost the blob object {id}.");
        Epoch wanted = terms.EndFor(lockedEpoch);
        return blob.End.Value < lockedEpoch && blob.End < wanted ? new DueBlob(id, wanted) : null;
    }

    private double CostOf(DueBlob extension)
    {
        if (account.Find(extension.Id) is not { } blob || blob.End >= extension.Until)
            return 0;
        double epochs = extension.Until.Value - blob.End.Value;
        return epochs * account.CostPerEpoch(RedStuffParameters.StorageUnits((long)blob.Storage.Size));
    }

    private async Task<Placement[]> RegisterAsync(BlobId blob, long lockedEpoch, CancellationToken cancellationToken)
    {
        VerifiedBlobMetadata metadata = await network.FindMetadataAsync(blob, cancellationToken);
        AbsentBytes absent = new(metadata.UnencodedLength);
        StorePlan plan = new(StorePurpose.Lock, metadata.EncodingType.ToBucketEncoding()) { LockedEpoch = lockedEpoch };
        NewBlob again = new(absent, plan) { Existing = metadata };
        try
        {
            return await writer.StoreAsync(again, cancellationToken);
        }
        catch (Exception ex) when (absent.WasNeeded && ex is IOException or InsufficientConfirmationsException)
        {
            // A retry reuses the registration from the first attempt.
            await using BlobSpool bytes = new(space);
            Extent whole = new(Id: 0, absent.Length, SealedKey: null, Data: null, new(blob, Object: default, Columns: null, EndEpoch: 0));
            await network.ReadAsync(
                whole, new ByteRange(0, whole.Length), part => bytes.WriteAsync(part, cancellationToken), cancellationToken);
            return await writer.StoreAsync(again with { Source = bytes }, cancellationToken);
        }
    }

    private sealed class AbsentBytes(long length) : IBlobSource
    {
        public long Length => length;

        public bool WasNeeded { get; private set; }

        public void Read(long offset, Span<byte> destination)
        {
            WasNeeded = true;
            throw new IOException("A node lacks slivers of the blob.");
        }
    }
}
