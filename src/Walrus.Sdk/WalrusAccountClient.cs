using System.Runtime.CompilerServices;
using Walrus.Client.Buffers;
using Walrus.Client.Ledger;
using Walrus.Client.Payments;
using Walrus.Client.Storing;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Proofs;
using Walrus.Ledger.Transactions;
using Walrus.Sdk;

namespace Walrus;

/// <summary>
/// Manages an account's balance, blobs and stakes. Balances, lists and attributes come from the gateway and are not verified.
/// </summary>
public sealed partial class WalrusAccountClient
{
    private readonly GatewayConnection _gateway;
    private readonly VerifiedNetwork? _verified;
    private readonly WalrusAccount _account;

    internal WalrusAccountClient(GatewayConnection gateway, VerifiedNetwork? verified, WalrusAccount account) =>
        (_gateway, _verified, _account) = (gateway, verified, account);

    /// <summary>The account's address.</summary>
    public Address Address => _account.Address;

    /// <summary>Gets the balance in FROST. One WAL is a billion FROST.</summary>
    public async Task<ulong> GetBalanceAsync(CancellationToken cancellationToken = default) =>
        (await FindAccountAsync(cancellationToken).ConfigureAwait(false))?.Balance ?? 0;

    /// <summary>Lists the blobs that the account owns, including expired blobs.</summary>
    public async IAsyncEnumerable<WalrusBlob> ListBlobsAsync([EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        EpochCalendar calendar = EpochCalendar.Of(await _gateway.GetNetworkAsync(cancellationToken).ConfigureAwait(false));
        IAsyncEnumerable<LedgerBlob> owned = new OwnedObjects(_gateway.Ledger, Address).GetBlobsAsync(null, cancellationToken);
        await foreach (LedgerBlob blob in GatewayConnection.TranslateAsync(owned).ConfigureAwait(false))
        {
            if (blob.CertifiedEpoch is not null)
                yield return WalrusBlob.Of(blob, calendar);
        }
    }

    /// <summary>Pays to keep a blob for more epochs, and returns it with its new expiry.</summary>
    public async Task<WalrusBlob> ExtendAsync(WalrusBlob blob, uint epochs, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfZero(epochs);
        LedgerBlob before = await _gateway.GetBlobAsync(ObjectOf(blob), cancellationToken).ConfigureAwait(false);
        (EpochCalendar calendar, _) = await GetCalendarAsync(blob.BlobId, cancellationToken).ConfigureAwait(false);
        return await ExtendAsync(blob, before, epochs, calendar, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Extends a blob, if necessary, so that it lasts until a date. Returns the blob with its new expiry.</summary>
    public async Task<WalrusBlob> ExtendAsync(WalrusBlob blob, DateTimeOffset expiresOn, CancellationToken cancellationToken = default)
    {
        LedgerBlob before = await _gateway.GetBlobAsync(ObjectOf(blob), cancellationToken).ConfigureAwait(false);
        (EpochCalendar calendar, uint maxEpochs) = await GetCalendarAsync(blob.BlobId, cancellationToken).ConfigureAwait(false);
        Epoch end = calendar.Current.Plus(calendar.EpochsUntil(expiresOn, maxEpochs));
        uint missing = (uint)Math.Max((long)end.Value - EndOf(blob, before).Value, 0);
        return await ExtendAsync(blob, before, missing, calendar, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Deletes the account's copy of a blob. Copies that were stored separately remain readable.</summary>
    public async Task DeleteAsync(WalrusBlob blob, CancellationToken cancellationToken = default)
    {
        await SubmitAsync(new TransactionBuilder().Add(new DeleteBlob(ObjectOf(blob))), cancellationToken).ConfigureAwait(false);
        if (_verified is not null)
            await _verified.ConfirmAsync(
                blob.BlobId, proof => !VerifiedNetwork.Shows(proof, blob, permanent: false),
                "deleted", cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Sets a public attribute of a blob, such as <c>content-type</c>. A null value removes it.</summary>
    public Task SetAttributeAsync(WalrusBlob blob, string name, string? value, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        Command command = value is null
            ? new RemoveAttributeIfPresent(ObjectOf(blob), name)
            : new SetAttribute(ObjectOf(blob), name, value);
        return SubmitAsync(new TransactionBuilder().Add(command), cancellationToken);
    }

    /// <summary>Gets the attributes of a blob.</summary>
    public async Task<IReadOnlyDictionary<string, string>> GetAttributesAsync(
        WalrusBlob blob, CancellationToken cancellationToken = default) =>
        (await _gateway.GetBlobAsync(ObjectOf(blob), cancellationToken).ConfigureAwait(false)).Attributes.ToDictionary();

    internal async Task<TransactionDigest> SubmitAsync(TransactionBuilder commands, CancellationToken cancellationToken)
    {
        commands.MaxFee = _gateway.Options.MaxFee;
        await _account.NonceLock.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            for (int attempt = 1; ; attempt++)
            {
                try
                {
                    return await SignAndSendAsync(commands, cancellationToken).ConfigureAwait(false);
                }
                catch (WalrusException ex)
                    when (ex is { MayHavePaid: false, InnerException: LedgerApiException { Reason: Reason.EWrongNonce } }
                        && attempt < TransactionDelivery.MaxSignings)
                {
                    // Another process used the nonce, so the transaction was not included in a block and can be signed again.
                    await TransactionDelivery.PauseAfterSigningAsync(attempt, cancellationToken).ConfigureAwait(false);
                }
            }
        }
        finally
        {
            _account.NonceLock.Release();
        }
    }

    /// <summary>Submits the commands for many items in order, in as few transactions as the command limit allows.</summary>
    internal async Task SubmitAllAsync<T>(
        IEnumerable<T> items, Action<TransactionBuilder, T> add, int commandsPerItem, CancellationToken cancellationToken)
    {
        foreach ((int index, T[] some) in items.Chunk(TransactionSalt.MaxSaltedCommands / commandsPerItem).Index())
        {
            TransactionBuilder commands = new();
            Array.ForEach(some, item => add(commands, item));
            try
            {
                await SubmitAsync(commands, cancellationToken).ConfigureAwait(false);
            }
            catch (WalrusException exception) when (index > 0)
            {
                exception.MayHavePaid = true;
                throw;
            }
        }
    }

    /// <summary>Throws if the balance is too low, so that an operation is not left half paid for.</summary>
    internal async Task RequireBalanceAsync(ulong frost, CancellationToken cancellationToken)
    {
        ulong balance = await GetBalanceAsync(cancellationToken).ConfigureAwait(false);
        if (balance < frost)
        {
            InsufficientFundsException cause =
                new($"Account {Address} has {HumanText.Wal(balance)}, but this needs about {HumanText.Wal(frost)}.");
            throw new WalrusException(WalrusError.Refused, cause.Message, cause);
        }
    }

    /// <summary>Pays for a whole blob and keeps it in a temporary file, so that a seek does not pay again.</summary>
    internal async Task<Stream> BuyAsync(BlobId blob, CancellationToken cancellationToken)
    {
        FileStream? file = null;
        await _account.NonceLock.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            file = TemporaryFile.Create();
            ReadPayer payer = new(_gateway.Http, _account.Key, new ReadPaymentOptions { Limit = _gateway.Options.MaxReadCost });
            await payer.ReadAsync(blob, file, cancellationToken).ConfigureAwait(false);
            file.Position = 0;
            return file;
        }
        catch (Exception exception)
        {
            bool received = file?.Length > 0;
            file?.Dispose();
            if (cancellationToken.IsCancellationRequested || GatewayConnection.Translate(exception) is not { } known)
                throw;
            known.MayHavePaid = received || exception is not ReadTooDearException;
            throw known;
        }
        finally
        {
            _account.NonceLock.Release();
        }
    }

    private async Task<WalrusBlob> ExtendAsync(
        WalrusBlob blob, LedgerBlob before, uint epochs, EpochCalendar calendar, CancellationToken cancellationToken)
    {
        ExtendBlob command = new(ObjectOf(blob), epochs);
        if (epochs > 0)
            await SubmitAsync(new TransactionBuilder().Add(command), cancellationToken).ConfigureAwait(false);
        WalrusBlob extended = (blob with { EndEpoch = EndOf(blob, before).Plus(epochs) }).With(FileHeaders.Of(before.Attributes), calendar);
        if (_verified is not null)
            await _verified.ConfirmAsync(blob.BlobId, IsExtended, "extended", cancellationToken).ConfigureAwait(false);
        return extended;

        bool IsExtended(AvailabilityProof proof) => VerifiedNetwork.Shows(proof, extended, permanent: !before.Deletable);
    }

    /// <summary>
    /// Returns the later of the caller's and the gateway's end epochs. The caller's value may be out of date, and the gateway may report
    /// too low a value.
    /// </summary>
    private static Epoch EndOf(WalrusBlob blob, LedgerBlob reported) => new(Math.Max(blob.EndEpoch.Value, reported.Storage.End.Value));

    private async Task<(EpochCalendar Calendar, uint MaxEpochs)> GetCalendarAsync(BlobId blob, CancellationToken cancellationToken)
    {
        if (_verified is null)
        {
            NetworkDetails network = await _gateway.GetNetworkAsync(cancellationToken).ConfigureAwait(false);
            return (EpochCalendar.Of(network), network.Info.MaxEpochsAhead);
        }

        AvailabilityProof proof =
            await _gateway.RequestAsync(limit => _verified.ProveAsync(blob, limit), cancellationToken).ConfigureAwait(false);
        return (EpochCalendar.Of(proof.Statement, _verified.Limits.EpochDuration), _verified.Limits.MaxEpochs);
    }

    /// <summary>Signs the transaction once. Retries resend the same bytes, which the ledger applies only once.</summary>
    private async Task<TransactionDigest> SignAndSendAsync(TransactionBuilder commands, CancellationToken cancellationToken)
    {
        LedgerInfo info = await _gateway.RequestAsync(_gateway.Ledger.GetInfoAsync, cancellationToken).ConfigureAwait(false);
        LedgerAccount account = await FindAccountAsync(cancellationToken).ConfigureAwait(false)
            ?? throw new WalrusException(
                WalrusError.Refused, $"Account {Address} has no WAL. On a development network, `walrus get-wal` supplies some.");
        SignedTransaction transaction =
            commands.SignWithSalt(_verified?.Id ?? new NetworkId(info.NetworkId), _account.Key, account.Nonce, info);
        await _gateway.RequestAsync(RequireReserveAsync, cancellationToken).ConfigureAwait(false);
        TransactionDelivery delivery = new(_gateway.Ledger, transaction);
        try
        {
            await _gateway.RequestAsync(delivery.SendAsync, cancellationToken).ConfigureAwait(false);
            return transaction.Digest;
        }
        catch (OperationCanceledException ex) when (delivery.IsInDoubt)
        {
            throw delivery.DescribeCancellation(ex);
        }
        catch (WalrusException ex) when (delivery.IsInDoubt)
        {
            LedgerApiException doubt = delivery.DescribeDoubt(ex);
            throw new WalrusException(ex.Error, doubt.Message, doubt) { MayHavePaid = true };
        }
        catch (WalrusException exception)
        {
            // An untrusted gateway may claim that a transaction was rejected even though it submitted it.
            exception.MayHavePaid = _verified is not null || exception.InnerException is TransactionAbortedException { Fee: > 0 };
            throw;
        }

        async Task<bool> RequireReserveAsync(CancellationToken limit)
        {
            await _gateway.Ledger.RequireReserveAsync(transaction.Transaction, account, info, limit).ConfigureAwait(false);
            return true;
        }
    }

    private async Task<LedgerAccount?> FindAccountAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await _gateway.RequestAsync(
                limit => _gateway.Ledger.GetAccountAsync(Address, null, 1, limit), cancellationToken).ConfigureAwait(false);
        }
        catch (WalrusException ex) when (ex.InnerException is LedgerApiException { Reason: "ACCOUNT_NOT_FOUND" })
        {
            return null;
        }
    }

    private static ObjectId ObjectOf(WalrusBlob blob)
    {
        ArgumentNullException.ThrowIfNull(blob);
        return blob.ObjectId ?? throw new ArgumentException($"Blob {blob.BlobId} was stored without an object of its own.", nameof(blob));
    }
}
