using System.Buffers.Binary;
using System.Net;
using System.Runtime.CompilerServices;
using Walrus.Client.Ledger;
using Walrus.Core;
using Walrus.Core.Bcs;
using Walrus.Ledger.Blocks;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Following;
using Walrus.Storage.Journals;

namespace Walrus.Runtime.Replication.History;

/// <summary>
/// Reads every transaction that may concern a lock, from the first block on: the journal's <see cref="LockEvidence"/>, and its blocks. A
/// follower that began at a snapshot gets what came earlier from a contact. Other members are not asked, because they could omit some.
/// </summary>
internal sealed class LockHistory(ILedgerJournal journal, NetworkClock clock, LedgerSources? sources = null)
{
    /// <summary>Reads the frames of the journal's evidence. A journal that has dropped nothing has none.</summary>
    /// <exception cref="JournalPrunedException">The journal has been pruned again meanwhile.</exception>
    public async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadEvidenceAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (ReadOnlyMemory<byte> frame in EvidenceAt(await journal.GetFirstAsync(cancellationToken), cancellationToken))
            yield return frame;
    }

    /// <summary>Passes on the transactions, in any order and perhaps repeatedly. Their signatures have not been verified.</summary>
    /// <exception cref="IncompleteHistoryException">Neither this process nor a contact has all of them.</exception>
    public async Task ReadAsync(Action<LockFrame.Placed> note, CancellationToken cancellationToken)
    {
        ulong first = await ReadOwnAsync(note, cancellationToken);
        if (first == 1)
            return;

        string failures = "";
        foreach (LedgerSource contact in sources?.Contacts.Select(sources.Reach) ?? [])
        {
            try
            {
                await FetchAsync(contact, first, note, cancellationToken);
                return;
            }
            catch (Exception ex) when (ex is LedgerApiException or InvalidDataException or ProtocolException)
            {
                failures += $" {contact.Url}: {ex.Message.TrimEnd('.')}.";
            }
        }

        throw new IncompleteHistoryException(
            $"This process has no records of locks from before block {first}.{failures} Use a process that has followed the ledger "
            + "from its first block, or name one in --ledger.");
    }

    private static async Task<LockFrame.Span> ReadFramesAsync(IAsyncEnumerable<ReadOnlyMemory<byte>> frames, Action<LockFrame.Placed> note)
    {
        LockFrame? last = null;
        await foreach (ReadOnlyMemory<byte> frame in frames)
        {
            last = BcsFormat.FromBytes<LockFrame>(frame.Span);
            if (last is LockFrame.Placed placed)
                note(placed);
        }

        return LockEvidence.SpanOf(last);
    }

    private static LockFrame.Span ReadBlock(Block block, LockFrame.Span span, Action<LockFrame.Placed> note)
    {
        foreach (LockFrame.Placed placed in LockEvidence.ListIn(block))
            note(placed);
        return LockEvidence.Extend(span, block);
    }

    private IAsyncEnumerable<ReadOnlyMemory<byte>> EvidenceAt(long first, CancellationToken cancellationToken) =>
        first == ILedgerJournal.Whole
            ? AsyncEnumerable.Empty<ReadOnlyMemory<byte>>()
            : journal.ReadBeginningAsync(first, cancellationToken).Part(BeginningPart.Evidence);

    /// <summary>Returns the height from which the journal has lacked nothing.</summary>
    private async Task<ulong> ReadOwnAsync(Action<LockFrame.Placed> note, CancellationToken cancellationToken)
    {
        long first = await journal.GetFirstAsync(cancellationToken);
        try
        {
            LockFrame.Span span = await ReadFramesAsync(EvidenceAt(first, cancellationToken), note);
            await foreach (JournalRecord record in journal.ReadAsync(first, cancellationToken))
            {
                if (LockEvidence.FindBlock(record) is { } block && block.Header.Height > span.Last)
                    span = ReadBlock(block, span, note);
            }

            return span.First;
        }
        catch (JournalPrunedException pruned) when (pruned.First > first)
        {
            // What a pruning has taken from under this reader is in the new evidence.
            return await ReadOwnAsync(note, cancellationToken);
        }
    }

    /// <summary>Reads a contact's evidence, and its blocks before a height.</summary>
    private async Task FetchAsync(LedgerSource contact, ulong end, Action<LockFrame.Placed> note, CancellationToken cancellationToken)
    {
        LockFrame.Span span = await ReadFramesAsync(DownloadAsync(contact, cancellationToken), note);
        while (span.First == 1 && span.Last + 1 < end)
        {
            int limit = (int)Math.Min(end - span.Last - 1, BlockRange.MaxBlocks);
            BlockRange range = await contact.GetBlocksAsync(span.Last + 1, limit, TimeSpan.Zero, cancellationToken);
            if (range.Blocks.FirstOrDefault()?.Header.Height != span.Last + 1)
                throw new InvalidDataException($"It lacks block {span.Last + 1}.");
            span = range.Blocks.Aggregate(span, (known, block) => ReadBlock(block, known, note));
        }

        if (span.First != 1)
            throw new InvalidDataException($"It has none from before block {span.First}.");
    }

    private async IAsyncEnumerable<ReadOnlyMemory<byte>> DownloadAsync(
        LedgerSource contact, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using HttpResponseMessage? answer = await OpenAsync();
        if (answer is null)
            yield break;
        Stream body = await answer.Content.ReadAsStreamAsync(cancellationToken);
        while (await ReadFrameAsync(body, cancellationToken) is { } frame)
            yield return frame;

        async Task<HttpResponseMessage?> OpenAsync()
        {
            try
            {
                return await contact.OpenLockEvidenceAsync(cancellationToken);
            }
            catch (LedgerApiException ex) when (ex.Code == HttpStatusCode.NotFound)
            {
                // Release 1.6 lacks the route, and drops no blocks.
                return null;
            }
        }
    }

    private async Task<byte[]?> ReadFrameAsync(Stream body, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = new(LedgerSource.Timeout, clock.Underlying);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            byte[] prefix = new byte[sizeof(uint)];
            if (await body.ReadAtLeastAsync(prefix, prefix.Length, throwOnEndOfStream: false, either.Token) < prefix.Length)
                return null;
            uint length = BinaryPrimitives.ReadUInt32LittleEndian(prefix);
            byte[] frame = length <= LockFrame.MaxBytes ? new byte[length] : throw new InvalidDataException("A frame is too long.");
            await body.ReadExactlyAsync(frame, either.Token);
            return frame;
        }
        catch (Exception ex) when (ex is IOException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            throw new InvalidDataException($"The download was interrupted: {ex.Message}", ex);
        }
    }
}

/// <summary>Thrown when a process cannot get all transactions that may concern a lock. The message names the remedy.</summary>
internal sealed class IncompleteHistoryException(string message) : Exception(message);
