using Microsoft.Extensions.Logging;
using Walrus.Client.Health;
using Walrus.Core.Bcs;
using Walrus.Node.Healing;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage;
using Walrus.Storage.Bookmarks;
using Walrus.Storage.Journals;

namespace Walrus.Hosting.Health;

/// <summary>
/// Reads the whole journal once a day, in the process that writes it, because a writer verifies only the end of the journal. The position
/// and the schedule survive a restart. Damage cannot be repaired here: the process reports it and continues with the state that it has.
/// </summary>
internal sealed partial class LedgerScrub(
    ILedgerJournal journal, LedgerReplica replica, ScrubPlan plan, TimeProvider time, HealthRegistry registry,
    ILogger<LedgerScrub> logger, ILedgerBookmark? note = null) : IJob
{
    // The format version of the scrub's saved progress. Progress from older releases has no version and is ignored, so an upgrade starts a
    // new scrub. This is intended, because those releases did not detect failed disk flushes.
    private const byte NoteVersion = 1;
    private const int NoteLength = 2 * sizeof(ulong) + 1;

    // errno EIO.
    private const int InputOutputError = 5;

    private static readonly TimeSpan Pause = TimeSpan.FromDays(1);
    private static readonly TimeSpan PauseWhereNothingIsOrdered = TimeSpan.FromMinutes(1);

    private readonly JournalScrub _scrub = new(journal, new ScrubOptions { BytesPerSecond = plan.BytesPerSecond, Time = time });

    private readonly ILedgerBookmark _note = note ?? new MemoryLedgerBookmark();

    public JobOptions Options { get; } = new("journal_scrub") { NeedsLedger = false, StartsAtOnce = true };

    public TimeSpan Period { get; private set; } = PauseWhereNothingIsOrdered;

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        long started = time.GetTimestamp();
        Period = PauseWhereNothingIsOrdered;
        if (!replica.IsLed && replica.Copier is null)
            return StepResult.Done;
        (long position, DateTimeOffset savedAt) = Parse(await _note.ReadAsync(cancellationToken) ?? default);
        TimeSpan rested = time.GetUtcNow() - savedAt;
        if (position == 0 && rested >= TimeSpan.Zero && rested < Pause)
        {
            Period = Pause - rested;
            return StepResult.Done;
        }

        await ScrubAsync(position, isRepeated: false, cancellationToken);
        Period = time.GetElapsedTime(started) + Pause;
        return StepResult.Done;
    }

    private static (long Position, DateTimeOffset SavedAt) Parse(ReadOnlyMemory<byte> bytes)
    {
        BcsReader reader = new(bytes.Span);
        return bytes.Length < NoteLength ? default : ((long)reader.U64(), DateTimeOffset.FromUnixTimeSeconds((long)reader.U64()));
    }

    /// <summary>Saves the scrub position and the current time. Position 0 marks the end of a pass.</summary>
    private ValueTask SaveAsync(long position, CancellationToken stopping)
    {
        BcsWriter writer = new();
        writer.U64((ulong)position);
        writer.U64((ulong)time.GetUtcNow().ToUnixTimeSeconds());
        writer.U8(NoteVersion);
        return _note.WriteAsync(writer.Written, stopping);
    }

    private async Task ScrubAsync(long from, bool isRepeated, CancellationToken stopping)
    {
        bool isSaving = false;
        try
        {
            await _scrub.RunAsync(from, NoteAsync, stopping);
            await NoteAsync(position: 0);
            registry.Report(Problems.JournalDamaged, null);
        }
        catch (JournalPrunedException)
        {
            await ScrubAsync(from, isRepeated, stopping);
        }
        catch (StorageException exception)
        {
            ReportDamage(exception.Message);
        }
        catch (IOException ex) when (ex.HResult == InputOutputError && !isSaving && journal is LocalLedgerJournal)
        {
            // One error may come from a loose cable. A second one means that the next start cannot read the journal either.
            if (isRepeated)
                ReportDamage($"the disk cannot read it ({ex.Message.TrimEnd('.')}).");
            else
                await ScrubAsync(from, isRepeated: true, stopping);
        }
        catch (IOException exception)
        {
            Log.Interrupted(logger, exception.Message);
        }

        async ValueTask NoteAsync(long position)
        {
            (from, isSaving) = (position, true);
            await SaveAsync(position, stopping);
            isSaving = false;
        }
    }

    private void ReportDamage(string damage)
    {
        Log.Damaged(logger, damage);
        registry.Report(Problems.JournalDamaged, $"The ledger's journal is damaged: {damage} Restore it before the next start.");
    }

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Critical, "The ledger's journal is damaged: {Damage}")]
        public static partial void Damaged(ILogger logger, string damage);

        [LoggerMessage(2, LogLevel.Warning, "The ledger's journal could not be read to its end, and is checked again tomorrow: {Cause}")]
        public static partial void Interrupted(ILogger logger, string cause);
    }
}
