using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using Walrus.Core;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Metadata;
using Walrus.Ledger;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Hashing;
using Walrus.Ledger.Journals;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Replication.Pruning;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Journals;

namespace Walrus.Runtime.Replication.History;

/// <summary>
/// The transactions by which locked versions are found without S3's database, and which therefore outlive their blocks. They are those of
/// any account that register a permanent blob, or certify a quilt of lock records. Only the ledger decides how long one is kept.
/// </summary>
internal sealed class LockEvidence(LedgerReplica replica) : ILockEvidence
{
    /// <summary>The transaction that certifies a quilt with lock records sets this attribute.</summary>
    public const string Attribute = "s3-locks";

    /// <inheritdoc/>
    /// <exception cref="InvalidDataException">The present evidence is incomplete.</exception>
    public IAsyncEnumerable<ReadOnlyMemory<byte>> CollectAsync(
        IAsyncEnumerable<ReadOnlyMemory<byte>> kept, IAsyncEnumerable<JournalRecord> dropped, CancellationToken cancellationToken) =>
        CollectAsync(kept, dropped, (blob, height) => replica.Read(machine => MayLast(machine, blob, height)), cancellationToken);

    /// <summary>
    /// Returns whether a blob that was named at a height may still be stored. One that is only registered may be certified later.
    /// </summary>
    internal static bool MayLast(LedgerMachine machine, BlobId blob, ulong height) =>
        machine.Head.Height < height || machine.IsRegistered(blob);

    internal static async IAsyncEnumerable<ReadOnlyMemory<byte>> CollectAsync(
        IAsyncEnumerable<ReadOnlyMemory<byte>> kept, IAsyncEnumerable<JournalRecord> dropped, Func<BlobId, ulong, bool> mayLast,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        HashSet<UInt128> known = [];
        LockFrame? last = null;
        await foreach (ReadOnlyMemory<byte> frame in kept.WithCancellation(cancellationToken))
        {
            last = BcsFormat.FromBytes<LockFrame>(frame.Span);
            if (last is LockFrame.Placed placed && IsNeeded(placed))
                yield return frame;
        }

        LockFrame.Span span = SpanOf(last);
        await foreach (JournalRecord record in dropped.WithCancellation(cancellationToken))
        {
            if (FindBlock(record) is not { } block || block.Header.Height <= span.Last)
                continue;
            span = Extend(span, block);
            foreach (LockFrame.Placed placed in ListIn(block).Where(IsNeeded))
                yield return BcsFormat.ToBytes<LockFrame>(placed);
        }

        yield return BcsFormat.ToBytes<LockFrame>(span);

        // Only an account's first statement about a blob counts, so storing the same bytes again and again adds nothing.
        bool IsNeeded(LockFrame.Placed placed)
        {
            Transaction transaction = placed.Signed.Transaction;
            bool isNeeded = FindRecords(transaction) is { } quilt && IsNew(quilt, isRegistration: false);
            foreach (RegisterBlob registration in ListRegistrations(transaction))
                isNeeded |= IsNew(registration.BlobId, isRegistration: true);
            return isNeeded;

            bool IsNew(BlobId blob, bool isRegistration) =>
                mayLast(blob, placed.Height) && known.Add(KeyOf(transaction.Sender, blob, isRegistration));
        }
    }

    /// <summary>Returns the blocks that some evidence covers, given its last frame. No evidence covers no blocks.</summary>
    /// <exception cref="InvalidDataException">The evidence is incomplete.</exception>
    public static LockFrame.Span SpanOf(LockFrame? last) => last switch
    {
        null => new LockFrame.Span(First: 1, Last: 0),
        LockFrame.Span span => span,
        _ => throw new InvalidDataException("The evidence of locks lacks its end."),
    };

    /// <summary>Adds a later block to a span. After a gap, as in a journal that began at a snapshot, the span begins again.</summary>
    public static LockFrame.Span Extend(LockFrame.Span span, Block block) =>
        new(block.Header.Height == span.Last + 1 ? span.First : block.Header.Height, block.Header.Height);

    public static Block? FindBlock(JournalRecord record) =>
        (BcsFormat.FromBytes<JournalEntry>(record.Bytes.Span) as JournalEntry.Appended)?.Block;

    /// <summary>Lists the transactions of a block with their places. They include those that have aborted.</summary>
    public static IEnumerable<LockFrame.Placed> ListIn(Block block) => block.Transactions.Select(
        (signed, index) => new LockFrame.Placed(block.Header.Height, block.Header.TimestampMs, (uint)index, signed));

    /// <summary>Lists a transaction's registrations of permanent blobs, if their ids prove their sizes.</summary>
    public static IEnumerable<RegisterBlob> ListRegistrations(Transaction transaction) =>
        transaction.Commands.OfType<RegisterBlob>().Where(static command => !command.Deletable
            && BlobIdDerivation.Derive((EncodingType)command.EncodingType, command.Size, command.RootHash) == command.BlobId);

    /// <summary>Returns the quilt of lock records that a transaction certifies, or null if it certifies none.</summary>
    public static BlobId? FindRecords(Transaction transaction)
    {
        if (transaction.Commands is not [CertifyBlob certified, .., ReplaceAttributes labelled]
            || labelled.Attributes.Find(Attribute) is null)
            return null;
        try
        {
            return (ProtocolMessage.ParsePrefix(certified.Certificate.Message.Span).Body as StorageConfirmation)?.BlobId;
        }
        catch (ProtocolException)
        {
            // Skip the certificate, because the ledger also rejected it.
            return null;
        }
    }

    /// <summary>Shortens a statement to a hash, because there may be millions.</summary>
    private static UInt128 KeyOf(Address sender, BlobId blob, bool isRegistration)
    {
        Span<byte> bytes = stackalloc byte[2 * Bytes32.Length + 1];
        sender.Bytes.CopyTo(bytes);
        blob.Bytes.CopyTo(bytes[Bytes32.Length..]);
        bytes[^1] = isRegistration ? (byte)1 : (byte)0;
        LedgerHash.Of(bytes).CopyTo(bytes);
        return BinaryPrimitives.ReadUInt128LittleEndian(bytes);
    }
}
