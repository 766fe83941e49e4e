using System.Collections.Frozen;
using Microsoft.Extensions.Logging;
using Walrus.Core.Identifiers;

namespace Walrus.Gateway.Aggregating;

/// <summary>
/// The blobs that an operator neither reads nor stores for others: a file with one blob id a line, also as a YAML list, and comments after
/// <c>#</c>. A change of the file counts from the next request on.
/// </summary>
public sealed partial class Blocklist
{
    private readonly string _path;
    private readonly ILogger _logger;
    private volatile Contents _contents;

    /// <summary>Reads the file.</summary>
    /// <exception cref="FormatException">A line is not a blob id.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">The file may not be read.</exception>
    public Blocklist(string path, ILogger logger)
    {
        (_path, _logger) = (path, logger);
        _contents = new Contents(File.GetLastWriteTimeUtc(path), Read(path));
    }

    /// <summary>Whether the blob is on the list.</summary>
    public bool Contains(BlobId blob)
    {
        DateTime changed = File.GetLastWriteTimeUtc(_path);
        if (changed != _contents.Changed)
            _contents = new Contents(changed, ReadAgain());
        return _contents.Blobs.Contains(blob);
    }

    /// <summary>Keeps the current list while the file is being rewritten or is missing.</summary>
    private FrozenSet<BlobId> ReadAgain()
    {
        try
        {
            return Read(_path);
        }
        catch (Exception unreadable) when (unreadable is FormatException or IOException or UnauthorizedAccessException)
        {
            Log.Unreadable(_logger, unreadable.Message.TrimEnd('.'));
            return _contents.Blobs;
        }
    }

    /// <summary>The ids in a file.</summary>
    /// <exception cref="FormatException">A line is not a blob id.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">The file may not be read.</exception>
    public static FrozenSet<BlobId> Read(string path) => File.ReadLines(path)
        .Select(static (line, index) => (Text: WithoutMarks(line), Number: index + 1))
        .Where(static line => line.Text.Length > 0)
        .Select(line => BlobId.TryParse(line.Text, out BlobId blob)
            ? blob
            : throw new FormatException($"line {line.Number} of {path} is not a blob id: '{line.Text}'"))
        .ToFrozenSet();

    private static string WithoutMarks(string line)
    {
        string text = line.Split('#')[0].Trim();
        // An id may begin with a dash of its own.
        return (text.StartsWith("- ", StringComparison.Ordinal) ? text[2..].Trim() : text).Trim('"', '\'');
    }

    private sealed record Contents(DateTime Changed, FrozenSet<BlobId> Blobs);

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Warning, "The blocklist was not reloaded: {Cause}.")]
        public static partial void Unreadable(ILogger logger, string cause);
    }
}
