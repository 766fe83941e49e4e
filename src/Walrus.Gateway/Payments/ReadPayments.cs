using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;
using Walrus.Client.Http;
using Walrus.Client.Payments;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Reads;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Gateway.Payments;

/// <summary>
/// Admits reads that are paid for with vouchers. Before the first byte is sent, the voucher is validated by the ledger's rules and saved,
/// and its bytes are counted as delivered. While the read price is 0, no voucher is required.
/// </summary>
internal sealed class ReadPayments(
    LedgerReplica replica, ReaderAccounts accounts, ReadSettler settler, Address gateway, NetworkClock clock)
{
    private const int ReserveAttempts = 3;
    private static readonly TimeSpan SettlementLimit = TimeSpan.FromSeconds(30);

    // Anybody may ask for a reader's terms, so these requests get only one of the connections that the ledger needs too.
    private readonly ConcurrencyLimiter _lookups = Limiters.Create(1, waiting: int.MaxValue);

    public bool HasPrice => Now().Price > 0;

    /// <summary>Admits a read of <paramref name="bytes"/> unencoded bytes. Always dispose the result when the read ends.</summary>
    /// <exception cref="RefusalException">No voucher covers the read, or the unpaid limit is reached and settlement fails.</exception>
    public async ValueTask<PaidRead> AdmitAsync(HttpRequest request, long bytes, CancellationToken cancellationToken)
    {
        if (bytes == 0 || Now().Price == 0)
            return PaidRead.Free;
        SignedVoucher voucher = VoucherOf(request, (ulong)bytes);
        try
        {
            return await AdmitAsync(voucher, (ulong)bytes, cancellationToken);
        }
        catch (RefusalException ex)
            when (ex.Reason is Reason.EChannelNotFound or Reason.EWrongChannel or Reason.EChannelOverdrawn)
        {
            // The reader may have just made a deposit, so catch up with the ledger and try again (interfaces 7.3).
            await replica.RequireCaughtUpAsync(cancellationToken);
        }

        return await AdmitAsync(voucher, (ulong)bytes, cancellationToken);
    }

    /// <summary>Marks paid responses as private. Otherwise a shared cache would serve one reader's response to others for free.</summary>
    public void KeepFromSharedCaches(HttpContext http)
    {
        if (HasPrice || http.Request.Headers.ContainsKey(VoucherHeader.Name))
            http.Response.OnStarting(MakePrivate, http.Response);
    }

    /// <summary>Returns this gateway's terms and the state of a reader's channel.</summary>
    public async ValueTask<PaymentTerms> TermsForAsync(Address reader, CancellationToken cancellationToken)
    {
        if (accounts.Find(reader) is null)
            await replica.RequireCaughtUpAsync(cancellationToken);
        ReaderAccount? account = accounts.Find(reader);
        if (account is not null && accounts.Shared is { } shared)
        {
            using RateLimitLease turn = await _lookups.AcquireAsync(1, cancellationToken);
            account.Follow(await ShareAsync(shared.ReadAsync(account.Channel.Id)));
        }

        return TermsFor(account, 0);
    }

    private static Task MakePrivate(object state)
    {
        IHeaderDictionary headers = ((HttpResponse)state).Headers;
        IEnumerable<string> others = headers.GetCommaSeparatedValues(HeaderNames.CacheControl)
            .Where(static directive => directive.Split('=')[0].ToUpperInvariant() is not ("PUBLIC" or "PRIVATE" or "S-MAXAGE"));
        headers.CacheControl = string.Join(", ", others.Prepend("private"));
        return Task.CompletedTask;
    }

    private async Task<PaidRead> AdmitAsync(SignedVoucher voucher, ulong bytes, CancellationToken cancellationToken)
    {
        ReaderAccount account = accounts.Find(voucher.Reader) ?? throw Refuse(Reason.EChannelNotFound, null, bytes);
        await account.Turn.WaitAsync(cancellationToken);
        try
        {
            await AcceptAsync(account, voucher, bytes);
            await ReserveAsync(account, bytes, cancellationToken);
            PaidRead read = new(account, bytes);
            try
            {
                await accounts.SaveAsync(account);
            }
            catch
            {
                read.Dispose();
                throw;
            }

            settler.Notice();
            return read;
        }
        finally
        {
            account.Turn.Release();
        }
    }

    private async Task AcceptAsync(ReaderAccount account, SignedVoucher voucher, ulong bytes)
    {
        (NetworkId network, Epoch epoch, ulong price) = Now();
        try
        {
            if (account.Channel.WithdrawableFrom is not null)
                throw Refuse(Reason.EChannelClosing, account, bytes);
            ChannelClaim? claim = accounts.Shared is { } shared ? await ClaimAsync(shared, account, voucher, bytes) : null;
            if (!account.Accept(voucher, bytes, network, epoch.Plus(1), price))
                throw Refuse(PaymentReason.VoucherInsufficient, account, bytes);
            if (claim is not null)
                account.Claimed(claim);
        }
        catch (LedgerException exception)
        {
            throw Refuse(exception.Reason, account, bytes);
        }
    }

    /// <summary>Spends the voucher for all gateways. It starts again if another one has spent a voucher meanwhile.</summary>
    private async Task<ChannelClaim> ClaimAsync(IChannelUses shared, ReaderAccount account, SignedVoucher voucher, ulong bytes)
    {
        while (true)
        {
            ChannelUse seen = await ShareAsync(shared.ReadAsync(account.Channel.Id));
            account.Follow(seen);
            (NetworkId network, Epoch epoch, ulong price) = Now();
            ChannelClaim claim = account.Propose(voucher, bytes, network, epoch.Plus(1), price)
                ?? throw Refuse(PaymentReason.VoucherInsufficient, account, bytes);
            if (await ShareAsync(shared.TryReplaceAsync(account.Channel.Id, seen, claim.Next)))
                return claim;
        }
    }

    private static async Task<T> ShareAsync<T>(Task<T> call)
    {
        try
        {
            return await call;
        }
        catch (IOException exception)
        {
            const string Message = "this gateway cannot tell which vouchers its cluster has accepted; please try again later";
            throw new RefusalException(
                new ErrorEnvelope(ErrorStatus.Unavailable, "READS_UNSETTLED", ErrorDomains.Daemon, Message), exception);
        }
    }

    private async Task ReserveAsync(ReaderAccount account, ulong bytes, CancellationToken cancellationToken)
    {
        for (int attempt = 1; !account.TryReserve(bytes); attempt++)
        {
            if (attempt > ReserveAttempts)
                throw Unsettled();
            try
            {
                // Settlement is not canceled with this request, because other readers are waiting for it too.
                await settler.SettleAsync(CancellationToken.None).WaitAsync(SettlementLimit, clock.Underlying, cancellationToken);
            }
            catch (Exception ex) when (ex is not OperationCanceledException)
            {
                throw Unsettled(ex);
            }
        }
    }

    private SignedVoucher VoucherOf(HttpRequest request, ulong bytes)
    {
        string text = request.Headers[VoucherHeader.Name].ToString();
        if (text.Length == 0)
            throw Refuse(PaymentReason.VoucherRequired, null, bytes);
        return VoucherHeader.TryParse(text, out SignedVoucher? voucher) ? voucher : throw Refuse(Reason.EInvalidVoucher, null, bytes);
    }

    private RefusalException Refuse(string reason, ReaderAccount? account, ulong bytes) =>
        new(new ErrorEnvelope(ErrorStatus.PaymentRequired, reason, ErrorDomains.Daemon, PaymentMessages.Of(reason))
        {
            Metadata = TermsFor(account, bytes).ToMetadata(),
        });

    private static RefusalException Unsettled(Exception? cause = null) => new(
        new ErrorEnvelope(
            ErrorStatus.Unavailable, "READS_UNSETTLED", ErrorDomains.Daemon,
            "this gateway has reached its limit of unsettled reads; please try again later"),
        cause);

    private PaymentTerms TermsFor(ReaderAccount? account, ulong bytes)
    {
        (_, Epoch epoch, ulong price) = Now();
        // Require vouchers to be valid through the next epoch, so that the gateway has a full epoch to settle them.
        return new PaymentTerms(gateway, price, epoch.Plus(1), bytes, account?.TermsFor(bytes));
    }

    private (NetworkId Network, Epoch Epoch, ulong Price) Now() =>
        replica.Read(static (LedgerMachine machine) => (machine.Network, machine.Epoch, machine.Prices.Read));
}

/// <summary>Provides the human-readable messages for rejected reads.</summary>
internal static class PaymentMessages
{
    public static string Of(string reason) => reason switch
    {
        PaymentReason.VoucherRequired => $"this gateway charges for reads: send a voucher in the header {VoucherHeader.Name}",
        PaymentReason.VoucherInsufficient => "the voucher is valid, but does not cover this read",
        Reason.EChannelNotFound => "the account that signed the voucher has no channel to this gateway: deposit first",
        Reason.EChannelClosing => "the channel is closing, and accepts no more reads",
        Reason.EWrongChannel => "the voucher belongs to another channel",
        Reason.EVoucherReplayed => "the voucher has already been used: each read needs one with a higher total",
        Reason.EVoucherShrunken => "the voucher has a lower total than an earlier one",
        Reason.EVoucherExpired => "the voucher expires before the next epoch, so that there might be no time to settle it",
        Reason.EChannelOverdrawn => "the voucher exceeds the channel's balance: deposit more",
        _ => "the voucher is not signed by the reader for this network",
    };
}
