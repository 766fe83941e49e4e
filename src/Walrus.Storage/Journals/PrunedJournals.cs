using System.Runtime.CompilerServices;

namespace Walrus.Storage.Journals;

/// <summary>What is the same for every kind of journal that can be pruned.</summary>
internal static class PrunedJournals
{
    /// <summary>Reads record 0, and then the records from the journal's first position on.</summary>
    public static async IAsyncEnumerable<JournalRecord> ReadKeptAsync(
        this ILedgerJournal journal, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (await journal.FindAsync(0, cancellationToken) is not { } genesis)
            yield break;
        yield return genesis;
        await foreach (JournalRecord record in journal.ReadAsync(await journal.GetFirstAsync(cancellationToken), cancellationToken))
            yield return record;
    }

    /// <summary>Returns the record at a position, or null if the journal has dropped it or has not reached it.</summary>
    public static async ValueTask<JournalRecord?> FindKeptAsync(
        this ILedgerJournal journal, long position, CancellationToken cancellationToken)
    {
        try
        {
            return await journal.FindAsync(position, cancellationToken);
        }
        catch (JournalPrunedException)
        {
            return null;
        }
    }

    /// <summary>Checks the conditions of <see cref="ILedgerJournal.BeginAtAsync"/>, and returns record 0.</summary>
    public static async ValueTask<JournalRecord> RequireMayBeginAtAsync(
        this ILedgerJournal journal, JournalRecord first, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(first.Position, ILedgerJournal.Whole);
        JournalLimits.Check([first.Bytes]);
        if (await journal.FindAsync(first.Position, cancellationToken) is { } stored && !stored.Bytes.Span.SequenceEqual(first.Bytes.Span))
            throw new InvalidOperationException($"The journal has another record at position {first.Position}.");
        return await journal.FindAsync(0, cancellationToken) ?? throw new InvalidOperationException("Append record 0 before a beginning.");
    }
}
