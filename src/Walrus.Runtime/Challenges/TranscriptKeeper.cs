using System.Globalization;
using Microsoft.Extensions.Logging;
using Walrus.Client.Auditing;
using Walrus.Core.Files;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Events;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Runtime.Challenges;

/// <summary>
/// Collects the transcript of each epoch's storage challenge after the dispute period, and stores the last ten. This is necessary because
/// nodes serve their answers only until the epoch ends.
/// </summary>
internal sealed partial class TranscriptKeeper(
    TranscriptGatherer gatherer, LedgerReplica replica, NetworkClock clock, string folder, ILogger<TranscriptKeeper> logger)
    : IWakingJob, IDisposable
{
    private readonly TranscriptFiles _files = new(folder);
    private readonly SemaphoreSlim _lock = new(1, 1);
    private ChallengeTranscript? _last;
    private volatile Unsaved? _unsaved;

    public JobOptions Options { get; } = new("challenge_transcripts") { MaxBackoffPeriods = 1, RetriesOnWakeUp = true };

    public TimeSpan Period => TimeSpan.FromSeconds(5);

    public Task NextWakeUp() => replica.NextMove();

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        StepResult result = await TryGatherAsync(cancellationToken);
        return _unsaved is { } unsaved ? throw new IOException(unsaved.Cause.Message, unsaved.Cause) : result;
    }

    /// <summary>Opens an epoch's transcript as a JSON stream, or returns null if this process does not have it.</summary>
    public async Task<Stream?> FindAsync(Epoch epoch, CancellationToken cancellation)
    {
        await TryGatherAsync(cancellation);
        return _files.Open(epoch);
    }

    public void Dispose() => _lock.Dispose();

    /// <summary>Returns the end time of a challenge that has opened a round, if that time is in the future.</summary>
    internal DateTimeOffset? FindNext()
    {
        ulong? endMs = replica.Read(static machine =>
            machine.Challenge.Rounds.Any(static round => round.Opening is not null) ? machine.ChallengeSchedule?.EndMs : null);
        return endMs > clock.GetUnixMilliseconds() ? DateTimeOffset.FromUnixTimeMilliseconds((long)endMs) : null;
    }

    /// <summary>
    /// Collects the storage challenge's transcript if it is due. Runs when the development clock advances. Failures are logged instead of
    /// thrown, so that they do not stop the clock.
    /// </summary>
    internal async Task GatherAsync(CancellationToken cancellationToken)
    {
        try
        {
            await TryGatherAsync(cancellationToken);
        }
        catch (Exception ex) when (!cancellationToken.IsCancellationRequested)
        {
            Log.Failed(logger, ex);
        }
    }

    /// <summary>Collects the transcript if it is due.</summary>
    private async Task<StepResult> TryGatherAsync(CancellationToken cancellationToken)
    {
        await _lock.WaitAsync(cancellationToken);
        try
        {
            if (_unsaved is { } unsaved)
                Save(unsaved.Transcript);
            (Epoch epoch, ulong? endMs) = replica.Read(static machine => (machine.Epoch, machine.ChallengeSchedule?.EndMs));
            if (_last?.Epoch < epoch.Value)
                Settle(_last);
            ulong now = clock.GetUnixMilliseconds();
            if (endMs is not { } end || _last?.Epoch == epoch.Value || _files.Contains(epoch))
                return StepResult.Done;
            if (now < end)
                return StepResult.DueIn(TimeSpan.FromMilliseconds(Math.Min(end - now, int.MaxValue)), clock);
            if (await gatherer.GatherAsync(cancellationToken) is { } transcript)
                Save(_last = transcript);
            return StepResult.Done;
        }
        finally
        {
            _lock.Release();
        }
    }

    /// <summary>Adds the ledger's settlement, which determined the rewards, to the transcript.</summary>
    private void Settle(ChallengeTranscript transcript)
    {
        _last = null;
        if (replica.Read(machine => FindSettlement(machine, transcript.Epoch)) is { } settlement)
            Save(transcript with { Events = transcript.Events.Add(TranscriptGatherer.Describe(settlement)!) });
    }

    /// <summary>
    /// Saves a transcript. A write failure does not throw, so other transcripts are still collected and served. Instead, the failure is
    /// recorded, and the job reports it.
    /// </summary>
    private void Save(ChallengeTranscript transcript)
    {
        try
        {
            _files.Write(transcript);
            _unsaved = null;
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            _unsaved = new Unsaved(transcript, ex);
        }
    }

    private static ChallengeSettled? FindSettlement(LedgerMachine machine, uint epoch) =>
        machine.Events(machine.FirstRetainedEvent, int.MaxValue).Select(static entry => entry.Body)
            .OfType<ChallengeSettled>().LastOrDefault(settled => settled.Epoch.Value == epoch);

    private sealed record Unsaved(ChallengeTranscript Transcript, Exception Cause);

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Warning, "The transcript of the storage challenge could not be gathered; it is tried again.")]
        public static partial void Failed(ILogger logger, Exception failure);
    }
}

/// <summary>Stores the storage challenge transcripts of the last ten epochs as files. Not every epoch has a transcript.</summary>
internal sealed class TranscriptFiles(string folder)
{
    private const int Kept = 10;
    private const string Prefix = "epoch-";

    /// <summary>Returns whether a transcript exists for this epoch.</summary>
    public bool Contains(Epoch epoch) => File.Exists(PathOf(epoch));

    /// <summary>Opens an epoch's transcript, or returns null if there is none.</summary>
    public Stream? Open(Epoch epoch) => Contains(epoch) ? File.OpenRead(PathOf(epoch)) : null;

    /// <summary>Writes a transcript atomically, and deletes transcripts that are too old.</summary>
    public void Write(ChallengeTranscript transcript)
    {
        ArgumentNullException.ThrowIfNull(transcript);
        DurableFile.CreateFolder(folder);
        DurableFile.Replace(PathOf(new Epoch(transcript.Epoch)), transcript.Write);
        foreach (string old in Directory.GetFiles(folder, Prefix + "*").Where(path => EpochOf(path) + Kept <= transcript.Epoch))
            File.Delete(old);
    }

    /// <summary>Parses the epoch from the name of a complete or partial transcript file. Returns null for other files.</summary>
    private static long? EpochOf(string path) =>
        uint.TryParse(
            Path.GetFileName(path)[Prefix.Length..].Split('.')[0], NumberStyles.None, CultureInfo.InvariantCulture, out uint epoch)
            ? epoch
            : null;

    private string PathOf(Epoch epoch) => Path.Combine(folder, $"{Prefix}{epoch}.json");
}
