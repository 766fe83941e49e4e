using System.Globalization;
using Microsoft.Extensions.Logging;
using Walrus.Core.Files;
using Walrus.Hosting.Files;

namespace Walrus.Hosting.Recovery.Copies;

/// <summary>
/// Numbers the runs of a server, so that recovery copies can be ordered without the clock. The data folder remembers the last number,
/// because the disks that have it may be absent at the next start.
/// </summary>
/// <param name="lastCopied">The highest number in the copies that the start has found.</param>
internal sealed partial class RunCounter(DataFolder data, long lastCopied, ILogger<RunCounter> logger)
{
    // A data folder that is new, or older than the copies, cannot know how far an absent disk has come. So it skips this many numbers.
    private const long UnknownRuns = 1_000_000;

    /// <summary>Returns a number that is higher than those of all earlier runs, and saves it.</summary>
    public long Advance()
    {
        long run = Read() is { } last && last >= lastCopied ? last + 1 : lastCopied + UnknownRuns;
        try
        {
            DurableFile.Replace(data.LastRun, run.ToString(CultureInfo.InvariantCulture));
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            // The copies matter most when the data folder fails, and they record the number too.
            LogUnusable(data.LastRun, ex.Message);
        }

        return run;
    }

    private long? Read()
    {
        try
        {
            string? text = File.Exists(data.LastRun) ? File.ReadAllText(data.LastRun) : null;
            return long.TryParse(text, CultureInfo.InvariantCulture, out long last) ? last : null;
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            LogUnusable(data.LastRun, ex.Message);
            return null;
        }
    }

    [LoggerMessage(1, LogLevel.Warning, "{File} cannot be used, so only the recovery copies count the server's runs. {Cause}")]
    private partial void LogUnusable(string file, string cause);
}
