using Walrus.Client.Json;
using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Ledger.Accounting;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Proofs;
using Walrus.Ledger.Publishing;

namespace Walrus.Sdk;

/// <summary>The requirements that each blob of a collection must meet (collections 2).</summary>
/// <param name="End">The epoch until which the blob must be stored.</param>
/// <param name="IsPermanent">Whether the blob must be permanent.</param>
/// <param name="HasAccount">Whether the client has an account. Without one, it has to rely on other owners' copies.</param>
internal sealed record Need(Epoch End, bool IsPermanent, bool HasAccount)
{
    /// <summary>
    /// Whether the blobs are about to be funded for automatic renewal, in which case any automatically renewed copy meets the requirements.
    /// </summary>
    public bool WillBeKept { get; init; }

    public static bool IsOfCollection(OwnedCopyBody copy) => copy.ContentType is PublishedObjects.RootType or PublishedObjects.PartType;

    public bool IsUsable(HoldingBody blob) => IsMet(blob) || FindOwned(blob) is not null;

    /// <summary>Finds the account's suitable copy with the latest end epoch.</summary>
    public OwnedCopyBody? FindOwned(HoldingBody blob) =>
        blob.Owned.Where(copy => IsOfCollection(copy) && !(IsPermanent && copy.Deletable)).MaxBy(static copy => copy.EndEpoch);

    /// <summary>Returns the number of epochs by which the account must extend its copy.</summary>
    public uint MissingEpochs(HoldingBody blob) => !IsMet(blob) && FindOwned(blob) is { } copy ? End.Value - copy.EndEpoch : 0;

    private bool IsMet(HoldingBody blob) =>
        FindOwned(blob)?.EndEpoch >= End.Value
        || blob.PermanentEndEpoch >= End.Value
        || (blob.Kept is { } kept && (WillBeKept || kept.FundedUntilEpoch >= End.Value))
        || (!HasAccount && !IsPermanent && blob.EndEpoch >= End.Value);
}

/// <summary>A snapshot of the network's prices and epoch schedule.</summary>
internal sealed record Prices(LedgerInfo Info, RedStuffParameters Encoding, EpochCalendar Calendar)
{
    private const uint MaxKeptEpochs = 1_000_000_000;

    /// <summary>
    /// The approximate transaction fees for storing one blob. This is also an upper bound for the fees of setting up its automatic renewal.
    /// </summary>
    public ulong StoreFee => Info.Fees?.StoreFee.Value ?? 0;

    public static async Task<Prices> GetAsync(GatewayConnection gateway, CancellationToken cancellationToken)
    {
        NetworkDetails network = await gateway.GetNetworkAsync(cancellationToken).ConfigureAwait(false);
        return new Prices(network.Info, WalrusClient.LimitsOf(network).Encoding, EpochCalendar.Of(network));
    }

    /// <summary>Returns the first epoch that begins at least <paramref name="duration"/> from now.</summary>
    public Epoch EpochAfter(TimeSpan duration)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(duration, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(duration, DateTimeOffset.MaxValue - Calendar.Now);
        return Calendar.Current.Plus(Calendar.EpochsUntil(Calendar.Now + duration, MaxKeptEpochs));
    }

    /// <exception cref="WalrusException">The epoch has already begun.</exception>
    public Epoch RequireFuture(Epoch end) => end > Calendar.Current
        ? end
        : throw new WalrusException(WalrusError.Refused, $"Cannot keep it until epoch {end}: the network is in epoch {Calendar.Current}.");

    public ulong EncodedSize(long size, EncodingType type = EncodingType.RS2) =>
        (ulong)Encoding.EncodedLength(Math.Min(size, Encoding.MaxBlobSize), type);

    public ulong OfExtension(long size, uint epochs, EncodingType type) =>
        Pricing.Storage(Info.StoragePrice, EncodedSize(size, type), epochs);

    public ulong OfStore(long size, uint epochs, EncodingType type) =>
        OfExtension(size, epochs, type) + Pricing.WriteFee(Info.WritePrice, EncodedSize(size, type)) + StoreFee;

    public Keeping KeepingWith(ulong renewalFee) => new(Info.MaxEpochsAhead, Info.StoragePrice, renewalFee);
}

/// <summary>Queries the gateway for the stored copies of a collection's blobs, and extends the account's copies.</summary>
internal sealed class Holdings(ClientDependencies parts)
{
    private const int ProofsAtOnce = 8;

    /// <summary>Whether the gateway also checks each blob on the storage nodes, and marks lost blobs as unreadable.</summary>
    public bool Probes { get; init; }

    /// <summary>Whether to ask again, and finally fail, if the gateway is too busy for that check.</summary>
    public bool RequiresProbes { get; init; }

    /// <summary>Gets the stored copies of each blob, in the given order.</summary>
    public async Task<HoldingsBody> GetAsync(IEnumerable<BlobId> blobs, CancellationToken cancellationToken)
    {
        string options = (parts.Account is { } account ? $"&owner={account.Address}" : "") + (Probes ? "&probe=true" : "");
        HoldingsBody page = new(0, 0, []);
        List<HoldingBody> all = [];
        foreach (BlobId[] some in blobs.Chunk(HoldingsBody.MaxBlobs))
        {
            string path = $"/v1/holdings?blobs={string.Join(',', some)}{options}";
            page = await parts.Gateway.RequestAsync(limit => GetPageAsync(path, limit), cancellationToken).ConfigureAwait(false);
            if (!page.Blobs.Select(static blob => blob.BlobId).SequenceEqual(some))
                throw new WalrusException(WalrusError.VerificationFailed, "The gateway reports other blobs than it was asked for.");
            all.AddRange(page.Blobs);
        }

        return page with { Blobs = [.. all] };
    }

    public async Task<HoldingBody> GetAsync(BlobId blob, CancellationToken cancellationToken) =>
        (await GetAsync([blob], cancellationToken).ConfigureAwait(false)).Blobs[0];

    /// <summary>Extends the account's copies that expire too early, and returns the cost.</summary>
    /// <exception cref="WalrusException">A blob would expire too early, and the account has no copy of it.</exception>
    public async Task<ulong> ExtendAsync(SizedBlob[] blobs, Need need, CancellationToken cancellationToken)
    {
        HoldingBody[] holdings = (await GetAsync(blobs.Select(static blob => blob.Id), cancellationToken).ConfigureAwait(false)).Blobs;
        if (Array.Find(holdings, blob => !need.IsUsable(blob)) is { } lost)
        {
            string state = lost.EndEpoch is null ? "has expired or was deleted" : $"ends before epoch {need.End}, and is not yours";
            throw new WalrusException(WalrusError.Refused, $"Blob {lost.BlobId} of the collection {state}. Publish the collection again.");
        }

        (HoldingBody Holding, SizedBlob Blob)[] ending = [.. holdings.Zip(blobs).Where(pair => need.MissingEpochs(pair.First) > 0)];
        if (ending.Length == 0)
            return 0;

        Prices prices = await Prices.GetAsync(parts.Gateway, cancellationToken).ConfigureAwait(false);
        IEnumerable<ExtendBlob> extensions =
            ending.Select(pair => new ExtendBlob(need.FindOwned(pair.Holding)!.ObjectId, need.MissingEpochs(pair.Holding)));
        await parts.Account!.SubmitAllAsync(extensions, static (all, extension) => all.Add(extension), 1, cancellationToken)
            .ConfigureAwait(false);
        return ending.Aggregate(
            0UL, (sum, pair) => sum + prices.OfExtension(pair.Blob.Size, need.MissingEpochs(pair.Holding), pair.Holding.GetEncoding()));
    }

    public async Task<CollectionStatus> GetStatusAsync(SizedBlob[] blobs, CancellationToken cancellationToken)
    {
        HoldingsBody answer = await GetAsync(blobs.Select(static blob => blob.Id), cancellationToken).ConfigureAwait(false);
        HoldingBody[] holdings = answer.Blobs;
        Prices prices = await Prices.GetAsync(parts.Gateway, cancellationToken).ConfigureAwait(false);
        EpochCalendar calendar =
            parts.Verified is null ? prices.Calendar : await ProveAsync(holdings, cancellationToken).ConfigureAwait(false);

        int missing = holdings.Count(static blob => blob.EndEpoch is null);
        Epoch end = new(holdings.Min(blob => blob.EndEpoch ?? calendar.Current.Value));
        bool isPermanent = Array.TrueForAll(holdings, blob => blob.PermanentEndEpoch >= end.Value);
        KeptStatus? kept = null;
        if (missing == 0 && Array.TrueForAll(holdings, static blob => blob.Kept is not null))
        {
            Epoch until = new(holdings.Min(static blob => blob.Kept!.FundedUntilEpoch));
            ulong funds = ulong.CreateSaturating(holdings.Aggregate(UInt128.Zero, static (sum, blob) => sum + blob.Kept!.Funds.Value));
            bool isRunningLow = prices.KeepingWith(answer.RenewalFee).IsRunningLow(until, calendar.Current);
            kept = new KeptStatus(funds, until, calendar.StartOf(until), isRunningLow);
        }

        return new CollectionStatus(holdings.Length, missing, end, calendar.StartOf(end), isPermanent, kept)
        {
            UnreadableBlobs = holdings.Count(static blob => blob.Unreadable is true),
        };
    }

    private async Task<HoldingsBody> GetPageAsync(string path, CancellationToken cancellationToken)
    {
        HoldingsBody page =
            await parts.Gateway.Ledger.GetJsonAsync(path, ApiJson.Read<HoldingsBody>, cancellationToken).ConfigureAwait(false);
        return RequiresProbes && page.Probed is false
            ? throw new WalrusException(WalrusError.Unavailable, "The gateway is busy, and could not check that the nodes have the blobs.")
            : page;
    }

    /// <summary>
    /// Replaces the end epochs that the gateway reported with values from ledger proofs. Returns the epoch calendar derived from the
    /// proofs.
    /// </summary>
    private async Task<EpochCalendar> ProveAsync(HoldingBody[] holdings, CancellationToken cancellationToken)
    {
        VerifiedNetwork network = parts.Verified!;
        EpochCalendar? calendar = null;
        ParallelOptions turns = new() { MaxDegreeOfParallelism = ProofsAtOnce, CancellationToken = cancellationToken };
        await Parallel.ForAsync(0, holdings.Length, turns, async (index, stop) =>
        {
            AvailabilityProof proof =
                await parts.Gateway.RequestAsync(limit => network.ProveAsync(holdings[index].BlobId, limit), stop).ConfigureAwait(false);
            uint? end = proof.Statement.CertifiedUntil?.Value;
            uint? permanentEnd = end is null ? null : proof.Evidence.Value?.PermanentEnd?.Value;
            holdings[index] = holdings[index] with { EndEpoch = end, PermanentEndEpoch = permanentEnd };
            calendar = EpochCalendar.Of(proof.Statement, network.Limits.EpochDuration);
        }).ConfigureAwait(false);
        return calendar!;
    }
}

/// <summary>Thrown before an operation starts if the account cannot pay for all of it.</summary>
internal sealed class InsufficientFundsException(string message) : Exception(message);
