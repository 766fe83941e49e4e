using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounting;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Pools;
using Walrus.Ledger.Renewing;
using Walrus.Ledger.State;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Fees;

/// <summary>
/// Identifies the extensions that qualify for the renewal lane (fees 5). A transaction that would abort does not qualify. A mistake
/// therefore does not use up a blob's renewal, and an attacker cannot repeat a failing transaction at the floor price.
/// </summary>
internal static class Renewals
{
    private const uint Quarters = 4;

    /// <summary>The extension that one command requests.</summary>
    private readonly record struct Extension(ObjectId Id, Epoch Start, Occupancy Space, uint Epochs)
    {
        public StorageReservation Storage => Space.Storage;
    }

    /// <summary>
    /// Returns the FROST that the payer has left for a fee after paying for the storage, or null if the transaction is not a renewal.
    /// </summary>
    public static ulong? FindSpareFunds(LedgerState state, Transaction transaction)
    {
        if (transaction.Commands.IsEmpty)
            return null;
        HashSet<ObjectId>? seen = null;
        (UInt128 bytes, UInt128 cost) = (0, 0);
        foreach (Command command in transaction.Commands)
        {
            if (Find(state, transaction, command) is not { } extension)
                return null;
            if (!IsDue(state, extension.Id, extension.Start, extension.Storage.End))
                return null;
            if (!(seen ??= []).Add(extension.Id) || !CanBeSold(state, extension, bytes))
                return null;
            if (command is ExtendSharedBlob && ExceedsSpikeLimit(state, extension))
                return null;
            bytes += extension.Storage.Size;
            cost += (UInt128)state.System.Value.Prices.Storage * Pricing.Units(extension.Storage.Size) * extension.Epochs;
        }

        ulong funds = FindSharedPayer(state, transaction)?.Funds ?? state.Accounts.Find(transaction.Sender)?.Balance ?? 0;
        return cost <= funds ? funds - (ulong)cost : null;
    }

    /// <summary>Returns the shared blob whose funds pay for this renewal, or null if the sender pays.</summary>
    public static SharedBlob? FindSharedPayer(LedgerState state, Transaction renewal) =>
        renewal.Commands is [ExtendSharedBlob shared] ? state.Objects.Find(shared.SharedBlob.Resolve(renewal.Digest)) as SharedBlob : null;

    /// <summary>Whether an object with a lifetime from <paramref name="start"/> to <paramref name="end"/> may be renewed now.</summary>
    public static bool IsDue(LedgerState state, ObjectId id, Epoch start, Epoch end)
    {
        if (state.Now >= end || state.Now < state.Fees.Renewed.Find(id)?.Until)
            return false;
        uint lastQuarter = (end.Value - start.Value + Quarters - 1) / Quarters;
        return end.Value - state.Now.Value <= lastQuarter;
    }

    /// <summary>Marks every object that the transaction is about to extend as renewed.</summary>
    public static void Mark(LedgerState state, Transaction renewal)
    {
        foreach (Command command in renewal.Commands)
        {
            Extension extension = Find(state, renewal, command)!.Value;
            state.Fees.Renewed.Set(extension.Id, new RenewalMark(extension.Storage.End));
        }
    }

    private static Extension? Find(LedgerState state, Transaction transaction, Command command)
    {
        return command switch
        {
            ExtendBlob own when Resolve(own.Blob) is BlobObject { CertifiedEpoch: not null } blob && blob.Owner == transaction.Sender =>
                new Extension(blob.Id, blob.RegisteredEpoch, Occupancy.OfCertified(state, blob), own.Epochs),
            ExtendSharedBlob any when FindSharedPayer(state, transaction) is { Blob.CertifiedEpoch: not null } shared =>
                new Extension(shared.Id, shared.Blob.RegisteredEpoch, Occupancy.OfCertified(state, shared.Blob), any.Epochs),
            // Treat the pool as empty. Counting its certified blobs would need a scan, and nobody pays for computing a bid.
            ExtendPool own when WorkUnits.FindPool(state, transaction.Digest, own.Pool) is { } pool && Controls(own.Pool, pool) =>
                new Extension(pool.Id, pool.Storage.Start, new Occupancy(pool.Storage, LiveBytes: 0), own.Epochs),
            _ => null,
        };

        LedgerObject? Resolve(ObjectArgument argument) => state.Objects.Find(argument.Resolve(transaction.Digest));

        bool Controls(PoolArgument argument, StoragePool pool) => argument.IsBucket
            ? argument.Capability is { } held
                && Resolve(held) is BlobBucketCapability capability
                && capability.Owner == transaction.Sender
                && capability.Bucket == argument.Target.Resolve(transaction.Digest)
            : pool.Owner == transaction.Sender;
    }

    /// <summary>Whether each added epoch can be bought and still has room after the transaction's earlier extensions.</summary>
    private static bool CanBeSold(LedgerState state, Extension extension, UInt128 pendingBytes) =>
        extension.Epochs > 0 && extension.Epochs <= SpaceMarket.EpochsForSale(state, extension.Space, pendingBytes);

    private static bool ExceedsSpikeLimit(LedgerState state, Extension extension) =>
        state.IsActive(Feature.AssuredRenewals) && extension.Epochs > PriceSpikes.AllowedEpochs(state, extension.Id, extension.Storage.End);
}
