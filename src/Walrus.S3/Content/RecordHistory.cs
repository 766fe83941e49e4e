using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Replication.History;

namespace Walrus.S3.Content;

/// <summary>
/// Lists all permanent blobs that an account has registered, from the ledger's past transactions. An attacker with the account's key can
/// burn or transfer the blob objects, or remove their attributes, but cannot change those.
/// </summary>
/// <remarks>A transaction may have aborted, which is harmless because only blobs that are currently certified are read.</remarks>
internal sealed class RecordHistory(NetworkId network, Address account)
{
    private readonly Dictionary<BlobId, ulong> _labelledMs = [];

    /// <summary>The size of each blob.</summary>
    public Dictionary<BlobId, long> Registered { get; } = [];

    /// <summary>The blocks for which a transaction was kept that the account has not signed for this network.</summary>
    public SortedSet<ulong> Unsigned { get; } = [];

    /// <summary>The quilts with lock records, and the times that were recorded with their certifications, in no order.</summary>
    public IEnumerable<(BlobId Quilt, ulong TimestampMs)> Records =>
        _labelledMs.Where(quilt => Registered.ContainsKey(quilt.Key)).Select(static quilt => (quilt.Key, quilt.Value));

    /// <summary>Records a transaction. The result does not depend on the order of the calls.</summary>
    public void Record(LockFrame.Placed placed)
    {
        Transaction transaction = placed.Signed.Transaction;
        if (transaction.Sender != account)
            return;
        RegisterBlob[] registrations = [.. LockEvidence.ListRegistrations(transaction)];
        BlobId? labelled = LockEvidence.FindRecords(transaction);
        if (registrations is [] && labelled is null)
            return;
        if (transaction.Network != network || !placed.Signed.HasValidSignature)
        {
            Unsigned.Add(placed.Height);
            return;
        }

        foreach (RegisterBlob registration in registrations)
            Registered[registration.BlobId] = long.CreateSaturating(registration.Size);
        if (labelled is { } quilt)
            _labelledMs[quilt] = Math.Min(placed.TimestampMs, _labelledMs.GetValueOrDefault(quilt, ulong.MaxValue));
    }
}
