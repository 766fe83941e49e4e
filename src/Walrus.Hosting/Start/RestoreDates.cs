using System.Globalization;
using Walrus.Hosting.Files;
using Walrus.Hosting.Options;
using Walrus.Hosting.Recovery.Copies;
using Walrus.Hosting.Stores;

namespace Walrus.Hosting.Start;

/// <summary>
/// Reads and chooses the dates of restores. A start compares them with each other and with the slivers' last blocks. So a restore is dated
/// after everything that it finds, even if the clock has gone back since.
/// </summary>
internal sealed class RestoreDates(ServerOptions options)
{
    /// <summary>Returns the date that follows another. S3 compares dates in whole milliseconds.</summary>
    public static DateTimeOffset After(DateTimeOffset date) => date.AddMilliseconds(1);

    /// <inheritdoc cref="DataFolder.LastRestore"/>
    public DateTimeOffset? FindLastHandled() =>
        options.Data?.LastRestore is var file && File.Exists(file)
        && DateTimeOffset.TryParse(File.ReadAllText(file), CultureInfo.InvariantCulture, out DateTimeOffset seen) ? seen : null;

    /// <summary>Lists the dates on which a data folder was rebuilt from the disks.</summary>
    public IEnumerable<DateTimeOffset> ListTakeovers() => RecoveryFolder.List(options).Select(FindTakeover).OfType<DateTimeOffset>();

    /// <summary>Chooses the date of a new restore. Call this before the restore begins, which erases the date of the last one.</summary>
    public async Task<DateTimeOffset> ChooseAsync(LedgerStore store, TimeProvider time, CancellationToken cancellationToken)
    {
        IReadOnlyList<LedgerTrace> traces = await new LedgerTraces(options).ReadAsync(cancellationToken);
        DateTimeOffset?[] found =
        [
            await store.FindFinishedRestoreAsync(cancellationToken), FindLastHandled(), .. ListTakeovers(),
            .. traces.Select(static trace => trace.Time),
        ];
        DateTimeOffset now = time.GetUtcNow();
        return found.Max() is { } latest && latest >= now ? After(latest) : now;
    }

    private static DateTimeOffset? FindTakeover(RecoveryFolder folder)
    {
        try
        {
            return folder.FindTakeover();
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            // Ignore this disk. The other disks record the same restore time, and the server reports unreadable disks elsewhere.
            return null;
        }
    }
}
