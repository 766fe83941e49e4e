using Walrus.Core;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Journals;
using Walrus.Ledger.Transactions;
using Walrus.Storage.Journals;

namespace Walrus.S3.Content;

/// <summary>
/// Lists all permanent blobs that an account has registered, by reading the ledger's blocks. An attacker with the account's key can burn or
/// transfer the blob objects, or remove their attributes, but cannot change past transactions.
/// </summary>
internal sealed class RecordHistory
{
    /// <summary>The transaction that certifies a quilt with lock records sets this attribute.</summary>
    public const string Attribute = "s3-locks";

    /// <summary>The size of each blob.</summary>
    public Dictionary<BlobId, long> Registered { get; } = [];

    /// <summary>The quilts with lock records and their certification times, in chronological order.</summary>
    public OrderedDictionary<BlobId, DateTimeOffset> Records { get; } = [];

    public static async Task<RecordHistory> ReadAsync(ILedgerJournal journal, Address account, CancellationToken cancellationToken)
    {
        RecordHistory history = new();
        ulong height = 0;
        await foreach (JournalRecord entry in journal.ReadAsync(0, cancellationToken))
        {
            if (BcsFormat.FromBytes<JournalEntry>(entry.Bytes.Span) is not JournalEntry.Appended { Block: Block block })
                continue;
            if (block.Header.Height != ++height)
            {
                throw S3Exception.ServiceUnavailable(
                    $"This process lacks block {height}. Use one that has the whole ledger, "
                    + "or start a new one with --join-from-snapshot false.");
            }

            foreach (SignedTransaction signed in block.Transactions.Where(signed => signed.Transaction.Sender == account))
                history.Record(signed.Transaction, DateTimeOffset.FromUnixTimeMilliseconds((long)block.Header.TimestampMs));
        }

        return history;
    }

    /// <summary>
    /// Records a transaction. It may have aborted, which is harmless because only blobs that are currently certified are read.
    /// </summary>
    private void Record(Transaction transaction, DateTimeOffset time)
    {
        foreach (RegisterBlob registered in transaction.Commands.OfType<RegisterBlob>().Where(static command => !command.Deletable))
            Registered.TryAdd(registered.BlobId, long.CreateSaturating(registered.Size));

        if (transaction.Commands is [CertifyBlob certified, .., ReplaceAttributes labelled]
            && labelled.Attributes.Find(Attribute) is not null
            && FindBlob(certified.Certificate) is { } blob && Registered.ContainsKey(blob))
            Records.TryAdd(blob, time);
    }

    private static BlobId? FindBlob(Certificate certificate)
    {
        try
        {
            return (ProtocolMessage.ParsePrefix(certificate.Message.Span).Body as StorageConfirmation)?.BlobId;
        }
        catch (ProtocolException)
        {
            // Skip the certificate, because the ledger also rejected it.
            return null;
        }
    }
}
