using Walrus.Cli.Information;
using Walrus.Cli.Network;
using Walrus.Cli.Output;
using Walrus.Client.Ledger;
using Walrus.Client.StorageNodes;
using Walrus.Client.Storing;
using Walrus.Client.Text;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Metadata;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Events;
using Walrus.Ledger.Transactions;

namespace Walrus.Cli.Storing;

/// <summary>
/// Stores blobs through an upload relay. The account registers and certifies each blob, and the relay sends it to the storage nodes.
/// </summary>
/// <param name="gateway">The gateway that submits the transactions.</param>
/// <param name="account">The account that pays and signs. It is disposed with this object.</param>
/// <param name="maxFee">The maximum fee for each transaction, or null to use the network's default.</param>
/// <param name="console">The console that shows progress.</param>
internal sealed class RelayStore(
    Uri url, Gateway gateway, Ed25519Account account, ulong? maxFee, NetworkDetails network, CommandConsole console) : IBlobStore
{
    private static readonly TimeSpan NodeTimeout = TimeSpan.FromSeconds(10);

    private readonly Gateway _relay = new(url, console.Network);
    private readonly AccountSession _session = new(gateway, account, maxFee);

    // The account is listed once for all files, and again after a store that may have left a registration behind.
    private ILookup<BlobId?, ObjectId>? _objects;

    /// <summary>Whether to register a blob again even if the account has an unused registration for it.</summary>
    public bool IgnoresResources { get; init; }

    /// <inheritdoc/>
    public string Payer => "the account";

    /// <summary>Checks that the relay does not require a tip, before anything is paid for.</summary>
    /// <exception cref="CommandFailedException">The relay requires a tip or does not respond.</exception>
    public async Task RequireFreeAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (await new RelayClient(_relay.Http).IsFreeAsync(cancellationToken))
                return;
        }
        catch (Exception ex) when (NetworkFailure.Explain(ex) is not null)
        {
            throw new CommandFailedException(
                $"There is no upload relay at {url}: {ex.Message}",
                "Nothing was spent. Correct --upload-relay: every gateway is a relay.");
        }

        throw new CommandFailedException(
            $"The relay at {url} asks for a tip in a currency that this network does not have.",
            "Nothing was spent. Choose another relay: every gateway is one.");
    }

    /// <inheritdoc/>
    public async Task<StoreReceipt> StoreAsync(IBlobSource source, string label, StoreOrder order, CancellationToken cancellationToken)
    {
        VerifiedBlobMetadata metadata = ComputeMetadata(source, cancellationToken);
        if (order is { Permanent: true, Force: false } && await FindPermanentAsync(metadata.BlobId, order, cancellationToken) is { } copy)
            return RelayReceipt.OfCopy(metadata.BlobId, copy);
        Registered? known = IgnoresResources ? null : await FindRegisteredAsync(metadata.BlobId, order, cancellationToken);
        (ILookup<BlobId?, ObjectId>? listed, _objects) = (_objects, null);
        Registered registered = known
            ?? await new Registration(metadata.BlobId, metadata.Metadata.ComputeRoot(), source.Length, order.Epochs, !order.Permanent)
                .SubmitAsync(_session, cancellationToken);
        try
        {
            ConfirmationCertificate certificate = await UploadAsync(source, registered.Blob, label, cancellationToken);
            (LedgerBlob blob, ObjectId? shared, ulong fee) = await CertifyAsync(registered.Blob, certificate, order, cancellationToken);
            _objects = listed;
            return RelayReceipt.OfBlob(blob, shared, registered.Cost + fee, known is null ? order.Epochs : null);
        }
        catch (Exception ex) when (NetworkFailure.ExplainAny(ex) is { } explained)
        {
            string spent = registered.Cost > 0 ? $"{HumanText.Wal(registered.Cost)} were spent on it." : "Nothing more was spent.";
            CommandFailedException unfinished = new(
                $"The blob is registered, but not stored: {(ex is StoreRefusedException ? ex : explained).Message}",
                $"{spent} Run the same command again within this epoch: unless `walrus list-blobs` shows the blob as confirmed, "
                    + "it uses the same blob object and does not pay twice.");
            if (ex is not OperationCanceledException)
                throw unfinished;
            console.Error.WriteLine($"Note: {unfinished.Message}\n{unfinished.Next}");
            throw;
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _relay.Dispose();
        account.Dispose();
    }

    private VerifiedBlobMetadata ComputeMetadata(IBlobSource source, CancellationToken cancellationToken)
    {
        using ProgressLine? progress = ProgressLine.Start(console, "Computing the blob id", source.Length);
        return new BlobEncoder(Gateway.ParametersOf(network.Info)).ComputeMetadata(source, Work.Options(progress, cancellationToken));
    }

    /// <summary>Finds a permanent copy, from any owner, that lasts at least as long as requested.</summary>
    private async Task<BlobStatus.Permanent?> FindPermanentAsync(BlobId blob, StoreOrder order, CancellationToken cancellationToken)
    {
        using NodeConnections nodes = new(console, network.Info, NodeTimeout);
        BlobStatus? status = await new BlobStatusSurvey(nodes.Clients, Gateway.ParametersOf(network.Info))
            .AskAsync(network.Info.Members, blob, cancellationToken);
        if (status is not BlobStatus.Permanent { IsCertified: true } copy || copy.EndEpoch < EndOf(order))
            return null;
        BlobPersistence permanent = new(DeletableObject: null);
        return await new HolderProbe(nodes.Clients).IsReadableAsync(blob, permanent, network.Info, cancellationToken) ? copy : null;
    }

    /// <summary>
    /// Finds an uncertified object that the account registered in an earlier attempt and that lasts at least as long as requested.
    /// </summary>
    private async Task<Registered?> FindRegisteredAsync(BlobId blob, StoreOrder order, CancellationToken cancellationToken)
    {
        _objects ??= await _session.Owned.IndexBlobsAsync(cancellationToken);
        await foreach (LedgerBlob found in _session.Owned.FetchBlobsAsync(_objects[blob], cancellationToken))
        {
            if (found.CertifiedEpoch is null && found.Deletable == !order.Permanent && found.Storage.End >= EndOf(order))
                return new Registered(found, Cost: 0, default);
        }

        return null;
    }

    private Epoch EndOf(StoreOrder order) => network.Info.Epoch.Plus(order.Epochs);

    private async Task<ConfirmationCertificate> UploadAsync(
        IBlobSource source, LedgerBlob blob, string label, CancellationToken cancellationToken)
    {
        using ProgressLine? progress = ProgressLine.StartUpload(console, label, source.Length);
        return await new RelayClient(_relay.Uploads)
            .UploadAsync(source, blob.BlobId, blob.Deletable ? blob.Id : null, progress, cancellationToken);
    }

    private async Task<(LedgerBlob Blob, ObjectId? Shared, ulong Fee)> CertifyAsync(
        LedgerBlob blob, ConfirmationCertificate certificate, StoreOrder order, CancellationToken cancellationToken)
    {
        LedgerInfo now = await gateway.Ledger.GetInfoAsync(cancellationToken);
        TransactionBuilder commands = new TransactionBuilder().Add(new CertifyBlob(blob.Id, certificate.ForLedger(now.Members.Length)));
        foreach ((string name, string value) in order.File.Pairs)
            commands.Add(new SetAttribute(blob.Id, name, value));
        if (order.Share)
            commands.Add(new ShareBlob(blob.Id));
        TransactionEffects effects = await _session.SubmitAsync(commands, cancellationToken);
        ObjectId? shared = order.Share ? effects.Event<BlobShared>().SharedObjectId : null;
        return (blob with { CertifiedEpoch = effects.Event<BlobCertified>().Epoch }, shared, effects.Cost.Other);
    }
}
