using Microsoft.Extensions.Logging;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Metadata;
using Walrus.Grains.Blobs;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Replication.Ordering;
using Walrus.Runtime.Replication.Pool;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Gateway.Publishing;

/// <summary>
/// Builds, signs and submits the ledger transactions of one store. A method returns null if another store of the blob was faster. The calls
/// cannot be canceled, because the next leader should find their effects on the ledger.
/// </summary>
internal sealed partial class StoreTransactions(
    StoreTicket store, AccountSubmitter submitter, ILedgerOrderer ledger, LedgerReplica replica, ILogger logger)
{
    private StoreRequest Request => store.Request;

    /// <summary>Returns a transaction's total cost. A store transfers no WAL, so <c>Cost.Other</c> is only the transaction fee.</summary>
    public static ulong CostOf(TransactionEffects effects) => effects.Cost.Storage + effects.Cost.Write + effects.Cost.Other;

    public Task<TransactionEffects?> TryRegisterAsync(StoreStep.Register step)
    {
        if (Request.Space is { } source)
            return source.UseAsync(store.EncodedLength, RegisterInAsync);
        if (step.Space is { } owned)
            return RegisterInAsync(new TransactionBuilder(), owned);
        ReserveSpace purchase = new(store.EncodedLength, Request.Epochs);
        return RegisterInAsync(new TransactionBuilder().Add(purchase, out ObjectArgument bought), bought);

        Task<TransactionEffects?> RegisterInAsync(TransactionBuilder commands, ObjectArgument space)
        {
            BlobMetadata metadata = store.Metadata.Metadata;
            RegisterBlob register = new(
                space, store.Blob, metadata.ComputeRoot(), metadata.UnencodedLength, (byte)metadata.EncodingType,
                Deletable: !Request.Permanent);
            commands.Add(register, out ObjectArgument registered);
            // A retry has to find the registration by its key, even if the upload fails.
            if (Request.Key is not null)
                commands.Add(new ReplaceAttributes(registered, Request.Attributes));
            return TryPayAsync(commands, step);
        }
    }

    public async Task<TransactionEffects?> TryCertifyAsync(BlobRegistration registration, Certificate certificate)
    {
        ObjectId blob = registration.Object;
        TransactionBuilder commands = new TransactionBuilder().Add(new CertifyBlob(blob, certificate));
        // The ledger extends only certified objects.
        if (registration.MissingEpochs > 0)
            commands.Add(new ExtendBlob(blob, registration.MissingEpochs));
        if (!Request.Attributes.Pairs.IsEmpty)
            commands.Add(new ReplaceAttributes(blob, Request.Attributes));
        if (Request.Share)
            commands.Add(new ShareBlob(blob));
        if (Request.Receiver is { } receiver)
            commands.Add(new TransferObject(blob, receiver));
        try
        {
            return await submitter.SubmitOnceAsync(commands, ledger.SubmitAsync);
        }
        catch (LedgerRefusedException) when (replica.Read(machine => new StoreFacts(machine, store.Terms).IsCertified(blob)))
        {
            // The previous leader's certificate was still in flight, and has now been applied.
            return null;
        }
    }

    /// <summary>Adds the epochs and attributes that the object lacks, and returns the cost.</summary>
    public async Task<ulong?> TryExtendAsync(StoreStep.Extend step, BlobObject blob)
    {
        List<Command> commands = [.. Request.Attributes.Pairs
            .Where(pair => blob.Attributes?.Find(pair.Key) != pair.Value)
            .Select(pair => new SetAttribute(blob.Id, pair.Key, pair.Value))];
        if (step.Epochs > 0)
            commands.Add(new ExtendBlob(blob.Id, step.Epochs));
        if (commands.Count == 0)
            return 0;
        TransactionBuilder transaction = commands.Aggregate(new TransactionBuilder(), static (all, command) => all.Add(command));
        return await TryPayAsync(transaction, step) is { } effects ? CostOf(effects) : null;
    }

    /// <summary>
    /// Deletes a registration, which returns its reservation to the account. A failure is only logged, so that the store can still fall
    /// back to a full blob.
    /// </summary>
    public async Task DeleteAsync(BlobRegistration registration)
    {
        try
        {
            await submitter.SubmitOnceAsync(new TransactionBuilder().Add(new DeleteBlob(registration.Object)), ledger.SubmitAsync);
        }
        catch (Exception ex) when (ex is LedgerRefusedException or LedgerSilentException)
        {
            LogNotDeleted(logger, registration.Object, ex.Message);
        }
    }

    /// <summary>Burns the blob object. The blob remains stored even if the ledger rejects this transaction.</summary>
    public async Task BurnAsync(ObjectId blob)
    {
        try
        {
            await submitter.SubmitAsync(new TransactionBuilder().Add(new BurnBlob(blob)), CancellationToken.None);
        }
        catch (Exception ex) when (ex is LedgerRefusedException or LedgerSilentException)
        {
            LogNotBurned(logger, blob, ex.Message);
        }
    }

    private async Task<TransactionEffects?> TryPayAsync(TransactionBuilder commands, StoreStep step)
    {
        PaymentFence fence = new(store.Blob, step.DecidedAt);
        try
        {
            return await submitter.SubmitOnceAsync(commands, submission => ledger.SubmitAsync(submission with { Fence = fence }));
        }
        catch (LedgerRefusedException ex) when (ex.Reason == SubmissionRefusals.StalePlan)
        {
            return null;
        }
    }

    [LoggerMessage(2, LogLevel.Warning, "Blob object {Blob} could not be burned after its store: {Cause}")]
    private static partial void LogNotBurned(ILogger logger, ObjectId blob, string cause);

    [LoggerMessage(4, LogLevel.Warning, "Blob object {Blob} of an abandoned store could not be deleted: {Cause}")]
    private static partial void LogNotDeleted(ILogger logger, ObjectId blob, string cause);
}
