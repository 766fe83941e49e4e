using Walrus.Client.Http;
using Walrus.Client.Ledger;
using Walrus.Client.Reading;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Ledger.Accounting;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Reads;

namespace Walrus.Client.Payments;

/// <summary>
/// Reads blobs from a gateway and pays for them in small steps. It opens or tops up the channel, and signs a voucher for each step, up to
/// the configured limit. If reads are free, it pays nothing. It supports one read at a time.
/// </summary>
internal sealed class ReadPayer
{
    private const int Attempts = 4;

    private readonly GatewayBlobs _blobs;
    private readonly ReadPaymentOptions _options;
    private readonly VoucherSigner _signer;
    private NetworkId? _network;
    private ulong _deposited;
    private IProgress<ReadProgress>? _progress;
    private ReadProgress _read;

    /// <summary>
    /// Creates a payer for <paramref name="reader"/> and the gateway at the base address of <paramref name="http"/>. The caller disposes
    /// both.
    /// </summary>
    public ReadPayer(HttpClient http, Ed25519Account reader, ReadPaymentOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(options.StepBytes, nameof(options));
        if (options.StepBytes % RedStuffParameters.StorageUnit != 0)
            throw new ArgumentException("A step must be a whole number of MiB.", nameof(options));
        Channel = new ReadChannelClient(http, reader);
        _blobs = new GatewayBlobs(http, options.Check) { Copied = Count };
        _signer = new VoucherSigner(reader, options.Limit);
        _options = options;
    }

    /// <summary>The payment channel.</summary>
    public ReadChannelClient Channel { get; }

    /// <summary>Copies a blob to <paramref name="destination"/>.</summary>
    /// <exception cref="ReadTooDearException">
    /// The cost exceeds the limit. Nothing was read, unless the price rose during the read.
    /// </exception>
    /// <exception cref="VoucherRefusedException">The gateway does not accept the reader's vouchers.</exception>
    /// <exception cref="ReadPaymentException">The gateway cannot be reached, rejects the read, or disconnects.</exception>
    /// <exception cref="LedgerApiException">The ledger API rejects a request.</exception>
    /// <exception cref="TransactionAbortedException">The account's balance is too low for the deposit.</exception>
    public Task<ReadReceipt> ReadAsync(BlobId blob, Stream destination, CancellationToken cancellation = default) =>
        ReadAsync(blob, destination, null, cancellation);

    /// <summary>Copies a blob to a stream, and reports progress.</summary>
    /// <inheritdoc cref="ReadAsync(BlobId, Stream, CancellationToken)"/>
    public async Task<ReadReceipt> ReadAsync(
        BlobId blob, Stream destination, IProgress<ReadProgress>? progress, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(destination);
        (int vouchers, ulong promised, ulong deposited) = (_signer.Vouchers, _signer.Promised, _deposited);
        long size = await _blobs.GetSizeAsync(blob, cancellation).ConfigureAwait(false);
        (_progress, _read) = (progress, new ReadProgress(0, size));
        PaymentTerms terms = await Channel.GetTermsAsync(cancellation).ConfigureAwait(false);
        if (terms.PricePerMib == 0 || size == 0)
        {
            if (await _blobs.CopyAsync(blob, null, size, null, destination, cancellation).ConfigureAwait(false) is { } refused)
                throw new VoucherRefusedException(refused.Reason, refused.Message);
            return new ReadReceipt(size, 0, 0, 0);
        }

        _signer.RequireAffordable(blob, VoucherSigner.Cost((ulong)size, terms.PricePerMib));
        for (long offset = 0; offset < size; offset += _options.StepBytes)
            terms = await ReadStepAsync(
                blob, new ByteRange(offset, Math.Min(_options.StepBytes, size - offset)), size - offset,
                terms, destination, cancellation).ConfigureAwait(false);
        return new ReadReceipt(size, _signer.Vouchers - vouchers, _signer.Promised - promised, _deposited - deposited);
    }

    private void Count(int copied)
    {
        _read = _read with { Bytes = _read.Bytes + copied };
        _progress?.Report(_read);
    }

    /// <summary>Reads one step and returns the terms for the next step.</summary>
    private async Task<PaymentTerms> ReadStepAsync(
        BlobId blob, ByteRange step, long left, PaymentTerms terms, Stream destination, CancellationToken cancellationToken)
    {
        for (int attempt = 1; ; attempt++)
        {
            terms = await FundAsync(blob, terms, (ulong)left, cancellationToken).ConfigureAwait(false);
            ChannelTerms channel = terms.Channel
                ?? throw new ReadPaymentException("The gateway does not know the channel that was opened to it.");
            SignedVoucher voucher = _signer.Sign(
                blob, terms, channel, (ulong)step.Length, await NetworkAsync(cancellationToken).ConfigureAwait(false),
                terms.LeastExpiry.Plus(_options.SpareEpochs));
            ErrorEnvelope? refusal =
                await _blobs.CopyAsync(blob, step, step.Length, voucher, destination, cancellationToken).ConfigureAwait(false);
            if (refusal is null)
                return terms with
                {
                    Channel = channel with
                    {
                        CoveredBytes = voucher.Voucher.CumulativeBytes,
                        DeliveredBytes = channel.DeliveredBytes + (ulong)step.Length,
                    },
                };
            if (attempt == Attempts || !IsToBeTriedAgain(refusal.Reason))
                throw new VoucherRefusedException(refusal.Reason, refusal.Message);
            // Another read used the channel, or the price changed. Retry with the state that the gateway reported.
            terms = TermsOf(refusal);
        }
    }

    /// <summary>Tops up the channel so that it covers the rest of the read.</summary>
    private async Task<PaymentTerms> FundAsync(BlobId blob, PaymentTerms terms, ulong left, CancellationToken cancellationToken)
    {
        ulong needed = VoucherSigner.Cost(left, terms.PricePerMib);
        if (terms.Channel is { } open)
        {
            ulong promised = VoucherSigner.Cost(open.CoveredBytes - Math.Min(open.CoveredBytes, open.SettledBytes), terms.PricePerMib);
            needed = promised > ulong.MaxValue - needed ? ulong.MaxValue : promised + needed;
        }

        ulong balance = terms.Channel?.Balance ?? 0;
        if (terms.Channel is not null && balance >= needed)
            return terms;
        ulong lacking = needed - Math.Min(balance, needed);
        if (lacking > _options.Limit - _deposited)
            throw new ReadTooDearException(blob, lacking, _options.Limit - _deposited);
        if (lacking > 0)
        {
            await Channel.DepositAsync(lacking, cancellationToken).ConfigureAwait(false);
            _deposited += lacking;
        }

        return await Channel.GetTermsAsync(cancellationToken).ConfigureAwait(false);
    }

    private async Task<NetworkId> NetworkAsync(CancellationToken cancellationToken) =>
        _network ??= new NetworkId(await Channel.GetNetworkAsync(cancellationToken).ConfigureAwait(false));

    private static bool IsToBeTriedAgain(string reason) => reason is PaymentReason.VoucherInsufficient
        or Reason.EVoucherReplayed or Reason.EVoucherShrunken or Reason.EVoucherExpired or Reason.EChannelOverdrawn or Reason.EWrongChannel;

    private static PaymentTerms TermsOf(ErrorEnvelope refusal)
    {
        try
        {
            return PaymentTerms.Read(refusal.Metadata);
        }
        catch (FormatException exception)
        {
            throw new ReadPaymentException($"The gateway's terms are invalid: {exception.Message}", exception);
        }
    }
}

/// <summary>Signs cumulative vouchers for one channel, and never promises more FROST than its limit.</summary>
internal sealed class VoucherSigner(Ed25519Account reader, ulong limit)
{
    private ObjectId? _channel;
    private ulong _signedBytes;

    /// <summary>The maximum cost of the vouchers in FROST, which is reached if each is settled separately.</summary>
    public ulong Promised { get; private set; }

    /// <summary>The number of vouchers signed.</summary>
    public int Vouchers { get; private set; }

    /// <summary>Returns the cost in FROST of a number of unencoded bytes.</summary>
    public static ulong Cost(ulong bytes, ulong price) =>
        (UInt128)Pricing.Units(bytes) * price is var cost && cost <= ulong.MaxValue ? (ulong)cost : ulong.MaxValue;

    /// <summary>Checks that an additional cost stays within the limit.</summary>
    /// <exception cref="ReadTooDearException">The cost would exceed the limit.</exception>
    public void RequireAffordable(BlobId blob, ulong cost)
    {
        if (cost > limit - Promised)
            throw new ReadTooDearException(blob, cost > ulong.MaxValue - Promised ? ulong.MaxValue : Promised + cost, limit);
    }

    /// <summary>Signs a voucher that covers the bytes delivered so far, plus <paramref name="bytes"/>.</summary>
    /// <exception cref="ReadTooDearException">The cost would exceed the limit.</exception>
    public SignedVoucher Sign(BlobId blob, PaymentTerms terms, ChannelTerms channel, ulong bytes, NetworkId network, Epoch expiry)
    {
        if (_channel != channel.Channel)
            (_channel, _signedBytes) = (channel.Channel, 0);
        ulong promise = Math.Max(channel.DeliveredBytes + bytes, channel.CoveredBytes + 1);
        ulong before = Math.Max(_signedBytes, channel.CoveredBytes);
        ulong cost = promise > before ? Cost(promise - before, terms.PricePerMib) : 0;
        RequireAffordable(blob, cost);
        Promised += cost;
        Vouchers++;
        _signedBytes = Math.Max(_signedBytes, promise);
        return SignedVoucher.Sign(new Voucher(channel.Channel, promise, expiry), network, reader);
    }
}
