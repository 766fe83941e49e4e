using Microsoft.Extensions.Logging;
using Walrus.Client.Writing;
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
    StoreTicket store, AccountSubmitter submitter, ILedgerOrderer ledger, LedgerReplica replica, UploadsFirst uploadsFirst, ILogger logger)
{
    private StoreRequest Request => store.Request;

    /// <summary>Returns a transaction's total cost. A store transfers no WAL, so <c>Cost.Other</c> is only the transaction fee.</summary>
    public static ulong CostOf(TransactionEffects effects) => effects.Cost.Storage + effects.Cost.Write + effects.Cost.Other;

    /// <summary>The ticket of the account's next transaction, unless another one gets there first.</summary>
    public ObjectId NextTicket => replica.Read(
        machine => ObjectIds.Ticket(machine.Network, submitter.Address, machine.FindAccount(submitter.Address)?.Nonce ?? 0));

    public Task<TransactionEffects?> TryRegisterAsync(StoreStep.Register step) => InSpaceAsync(step.Space, (commands, space) =>
    {
        ObjectArgument registered = AddRegistration(commands, space);
        // A retry has to find the registration by its key, even if the upload fails.
        if (Request.Key is not null)
            commands.Add(new ReplaceAttributes(registered, Request.Attributes));
        return TryPayAsync(commands, step);
    });

    /// <summary>
    /// Registers and certifies an uploaded blob, in a single attempt. An aborted transaction publishes the blob's id, after which anyone
    /// could make the nodes erase the columns by registering and deleting it. So a refusal returns null, and the upload must not be reused.
    /// </summary>
    public Task<TransactionEffects?> TryRegisterAndCertifyAsync(StoreStep.RegisterAndCertify step, UnregisteredUpload upload) =>
        InSpaceAsync(step.Space, async (commands, space) =>
        {
            ObjectArgument registered = AddRegistration(commands, space);
            if (!Request.Attributes.Pairs.IsEmpty)
                commands.Add(new ReplaceAttributes(registered, Request.Attributes));
            commands.Last = ticket => new CertifyBlob(registered, upload.CertifyFor(ticket));
            try
            {
                return await TryPayAsync(commands, step);
            }
            catch (LedgerRefusedException)
            {
                // The registration that follows meets the same refusal if it lasts, and reports it.
                return null;
            }
        });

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

    /// <summary>
    /// Has the nodes erase the columns of an abandoned upload, by registering and deleting the blob in one transaction. That also reaches
    /// the nodes that are down, and leaves the reservation to the account. If it fails, the nodes erase the columns after two epochs.
    /// </summary>
    public async Task DiscardAsync()
    {
        try
        {
            await InSpaceAsync(owned: null, async (commands, space) =>
                await submitter.SubmitOnceAsync(commands.Add(new DeleteBlob(AddRegistration(commands, space))), ledger.SubmitAsync));
        }
        catch (Exception ex) when (ex is LedgerRefusedException or LedgerSilentException)
        {
            LogNotDiscarded(logger, store.Blob, ex.Message);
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

    /// <summary>Calls <paramref name="register"/> with the commands that provide the blob's reservation.</summary>
    private Task<TransactionEffects?> InSpaceAsync(
        ObjectId? owned, Func<TransactionBuilder, ObjectArgument, Task<TransactionEffects?>> register)
    {
        if (Request.Space is { } source)
            return uploadsFirst.WatchAsync(source.UseAsync(store.EncodedLength, register));
        TransactionBuilder commands = new();
        ObjectArgument space = owned ?? default;
        if (owned is null)
            commands.Add(new ReserveSpace(store.EncodedLength, Request.Epochs), out space);
        return uploadsFirst.WatchAsync(register(commands, space));
    }

    private ObjectArgument AddRegistration(TransactionBuilder commands, ObjectArgument space)
    {
        BlobMetadata metadata = store.Metadata.Metadata;
        RegisterBlob register = new(
            space, store.Blob, metadata.ComputeRoot(), metadata.UnencodedLength, (byte)metadata.EncodingType,
            Deletable: !Request.Permanent);
        commands.Add(register, out ObjectArgument registered);
        return registered;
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

    [LoggerMessage(5, LogLevel.Warning, "The nodes keep the columns of the abandoned blob {Blob} for two epochs: {Cause}")]
    private static partial void LogNotDiscarded(ILogger logger, BlobId blob, string cause);
}
