using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Events;
using Walrus.Ledger.Transactions;

namespace Walrus.Cli.Network;

/// <summary>A request to buy space and register a blob for an account.</summary>
/// <param name="Root">The root of the Merkle tree over the sliver pairs.</param>
/// <param name="Size">The unencoded size in bytes.</param>
/// <param name="Epochs">The lifetime in epochs, including the current epoch.</param>
/// <param name="Deletable">Whether the owner may delete the blob before it expires.</param>
internal sealed record Registration(BlobId Blob, Bytes32 Root, long Size, uint Epochs, bool Deletable)
{
    /// <summary>Buys the space and registers the blob.</summary>
    /// <exception cref="CommandFailedException">The lifetime exceeds the network's maximum.</exception>
    public async Task<Registered> SubmitAsync(AccountSession account, CancellationToken cancellationToken)
    {
        LedgerInfo info = await account.Gateway.Ledger.GetInfoAsync(cancellationToken);
        if (Epochs > info.MaxEpochsAhead)
            throw new CommandFailedException(
                $"Invalid value '{Epochs}' for --epochs: the network stores blobs for 1 to {info.MaxEpochsAhead} epochs.",
                "Nothing was spent.");
        ulong encoded = (ulong)Gateway.ParametersOf(info).EncodedLength(Size);
        TransactionBuilder commands = new TransactionBuilder()
            .Add(new ReserveSpace(encoded, Epochs), out ObjectArgument space)
            .Add(new RegisterBlob(space, Blob, Root, (ulong)Size, (byte)EncodingType.RS2, Deletable));
        TransactionEffects effects = await account.SubmitAsync(commands, cancellationToken);
        BlobRegistered registered = effects.Event<BlobRegistered>();
        LedgerStorage storage = new(space.Resolve(effects.Digest), registered.Epoch, registered.EndEpoch, encoded);
        LedgerBlob blob =
            new(registered.ObjectId, Blob, (ulong)Size, registered.Epoch, CertifiedEpoch: null, Deletable, storage, Attributes: []);
        return new Registered(blob, effects.Cost.Storage + effects.Cost.Write + effects.Cost.Other, effects.Digest);
    }
}

/// <summary>The result of a registration.</summary>
/// <param name="Blob">The new blob object.</param>
/// <param name="Cost">The amount that the account paid, in FROST.</param>
/// <param name="Transaction">The transaction's digest.</param>
internal sealed record Registered(LedgerBlob Blob, ulong Cost, TransactionDigest Transaction);
