using System.Globalization;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Client.Auditing;
using Walrus.Core.Files;
using Walrus.Core.Identifiers;
using Walrus.Grains.Ledger;
using Walrus.Grains.Time;
using Walrus.Ledger;
using Walrus.Ledger.Events;

namespace Walrus.Grains.Challenges;

/// <summary>
/// Gathers the transcript of each epoch's storage challenge when nothing can be disputed any more, and keeps the last ten: nodes show their
/// answers only until the epoch ends.
/// </summary>
public sealed partial class TranscriptKeeper(
    TranscriptGatherer gatherer, LedgerReplica replica, NetworkClock clock, string folder, ILogger<TranscriptKeeper> logger)
    : BackgroundService
{
    private static readonly TimeSpan PauseAfterFailure = TimeSpan.FromSeconds(5);

    private readonly TranscriptFiles _files = new(folder);
    private readonly SemaphoreSlim _turn = new(1, 1);
    private ChallengeTranscript? _last;

    /// <summary>Opens the JSON of an epoch's transcript; null when there is none here.</summary>
    public async Task<Stream?> FindAsync(Epoch epoch, CancellationToken cancellation)
    {
        await TryGatherAsync(cancellation);
        return _files.Open(epoch);
    }

    /// <inheritdoc/>
    public override void Dispose()
    {
        base.Dispose();
        _turn.Dispose();
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await replica.WaitForPositionAsync(1, stoppingToken);
        while (!stoppingToken.IsCancellationRequested)
        {
            Task moved = replica.NextMove();
            TimeSpan wait = await GatherAsync(stoppingToken);
            await Task.WhenAny(moved, Task.Delay(wait, clock, stoppingToken));
        }
    }

    /// <summary>The end of a challenge that has opened a round, if it is still to come.</summary>
    internal DateTimeOffset? FindNext()
    {
        ulong? endMs = replica.Read(static machine =>
            machine.Challenge.Rounds.Any(static round => round.Opening is not null) ? machine.ChallengeSchedule?.EndMs : null);
        return endMs > clock.GetUnixMilliseconds() ? DateTimeOffset.FromUnixTimeMilliseconds((long)endMs) : null;
    }

    /// <summary>Gathers what is due, logs a failure, and says how long to wait.</summary>
    internal async Task<TimeSpan> GatherAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await TryGatherAsync(cancellationToken) ?? Timeout.InfiniteTimeSpan;
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            Log.Failed(logger, failure);
            return PauseAfterFailure;
        }
    }

    /// <summary>Gathers what is due, and says when there is more; null: when the ledger moves.</summary>
    private async Task<TimeSpan?> TryGatherAsync(CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            (Epoch epoch, ulong? endMs) = replica.Read(static machine => (machine.Epoch, machine.ChallengeSchedule?.EndMs));
            if (_last?.Epoch < epoch.Value)
                Settle(_last);
            ulong now = clock.GetUnixMilliseconds();
            if (endMs is not { } end || _last?.Epoch == epoch.Value || _files.Contains(epoch))
                return null;
            if (now < end)
                return TimeSpan.FromMilliseconds(Math.Min(end - now, int.MaxValue));
            if (await gatherer.GatherAsync(cancellationToken) is { } transcript)
                _files.Write(_last = transcript);
            return null;
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Adds what the ledger paid by.</summary>
    private void Settle(ChallengeTranscript transcript)
    {
        _last = null;
        if (replica.Read(machine => FindSettlement(machine, transcript.Epoch)) is { } settlement)
            _files.Write(transcript with { Events = transcript.Events.Add(TranscriptGatherer.Describe(settlement)!) });
    }

    private static ChallengeSettled? FindSettlement(LedgerMachine machine, uint epoch) =>
        machine.Events(machine.FirstRetainedEvent, int.MaxValue).Select(static entry => entry.Body)
            .OfType<ChallengeSettled>().LastOrDefault(settled => settled.Epoch.Value == epoch);

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Warning, "The transcript of the storage challenge could not be gathered; it is tried again.")]
        public static partial void Failed(ILogger logger, Exception failure);
    }
}

/// <summary>Transcripts of storage challenges as files, those of the last ten epochs. Not every epoch has one.</summary>
internal sealed class TranscriptFiles(string folder)
{
    private const int Kept = 10;
    private const string Prefix = "epoch-";

    /// <summary>Whether there is one of this epoch.</summary>
    public bool Contains(Epoch epoch) => File.Exists(PathOf(epoch));

    /// <summary>Opens the one of an epoch; null when there is none.</summary>
    public Stream? Open(Epoch epoch) => Contains(epoch) ? File.OpenRead(PathOf(epoch)) : null;

    /// <summary>Keeps one, whole or not at all, and removes those that are too old.</summary>
    public void Write(ChallengeTranscript transcript)
    {
        ArgumentNullException.ThrowIfNull(transcript);
        Directory.CreateDirectory(folder);
        string path = PathOf(new Epoch(transcript.Epoch)), unfinished = path + ".part";
        using (FileStream json = File.Create(unfinished))
            transcript.Write(json);
        PortableFile.Move(unfinished, path, overwrite: true);
        foreach (string old in Directory.GetFiles(folder, Prefix + "*").Where(path => EpochOf(path) + Kept <= transcript.Epoch))
            File.Delete(old);
    }

    /// <summary>The epoch of a file, finished or not; null when it is something else.</summary>
    private static long? EpochOf(string path) =>
        uint.TryParse(
            Path.GetFileName(path)[Prefix.Length..].Split('.')[0], NumberStyles.None, CultureInfo.InvariantCulture, out uint epoch)
            ? epoch
            : null;

    private string PathOf(Epoch epoch) => Path.Combine(folder, $"{Prefix}{epoch}.json");
}
