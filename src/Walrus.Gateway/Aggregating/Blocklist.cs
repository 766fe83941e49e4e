using System.Collections.Frozen;
using Microsoft.Extensions.Logging;
using Walrus.Core.Identifiers;
using Walrus.Core.Quilts;
using Walrus.Gateway.Websites;
using Walrus.Runtime.Operations.Jobs;

namespace Walrus.Gateway.Aggregating;

/// <summary>
/// The blobs, collections and sites that an operator refuses to serve or store. The file has one id, host or URL per line, optionally as a
/// YAML list, and <c>#</c> starts a comment. Changes take effect on the next request.
/// </summary>
/// <remarks>
/// An entry blocks only what it names. A site can point to anyone's collection, and a root can list anyone's blobs, so following
/// these references would let a blocked publisher take down the content of others.
/// </remarks>
internal sealed partial class Blocklist
{
    private readonly string _path;
    private readonly SiteHosts _hosts;
    private readonly ILogger _logger;
    private volatile Contents _contents;

    /// <summary>Reads the file.</summary>
    /// <exception cref="FormatException">A line is invalid.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">Access to the file is denied.</exception>
    public Blocklist(string path, ILogger logger) : this(path, SiteHosts.Default, logger)
    {
    }

    internal Blocklist(string path, SiteHosts hosts, ILogger logger)
    {
        (_path, _hosts, _logger) = (path, hosts, logger);
        _contents = new Contents(Stamp.Of(path), Read(path, hosts), Fault: null);
    }

    /// <summary>Whether the blob is on the list.</summary>
    public bool Contains(BlobId blob) => Contains(blob.Bytes);

    /// <summary>Reads the ids in a blocklist file.</summary>
    /// <exception cref="FormatException">A line is invalid.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">Access to the file is denied.</exception>
    public static FrozenSet<BlobId> Read(string path) => Read(path, SiteHosts.Default).Select(static id => new BlobId(id)).ToFrozenSet();

    /// <inheritdoc cref="Read(string)"/>
    internal static FrozenSet<Bytes32> Read(string path, SiteHosts hosts)
    {
        (List<Bytes32> ids, string? fault) = Parse(path, hosts);
        return fault is null ? ids.ToFrozenSet() : throw new FormatException(fault);
    }

    /// <summary>Whether the blob, site or object with this id is on the list.</summary>
    internal bool Contains(Bytes32 id) => Refresh(isForced: false).Ids.Contains(id);

    /// <summary>
    /// Returns the error that prevents the file from loading fully, or null. After an error the file is always read again, because fixing
    /// its permissions does not change its timestamp.
    /// </summary>
    internal string? FindFault() => Refresh(isForced: _contents.Fault is not null).Fault;

    /// <summary>
    /// Reloads the file if it has changed. If it is invalid or missing, any valid lines are added and nothing is unblocked.
    /// </summary>
    private Contents Refresh(bool isForced)
    {
        Contents known = _contents;
        var stamp = Stamp.Of(_path);
        if (stamp == known.Stamp && !isForced)
            return known;

        (List<Bytes32> ids, string? fault) = TryParse();
        if (fault is not null)
            ids.AddRange(known.Ids);
        if (fault is not null && fault != known.Fault)
            Log.Unreadable(_logger, fault);
        return _contents = new Contents(stamp, ids.ToFrozenSet(), fault);
    }

    private (List<Bytes32> Ids, string? Fault) TryParse()
    {
        try
        {
            return Parse(_path, _hosts);
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            return ([], ex.Message.TrimEnd('.'));
        }
    }

    private static (List<Bytes32> Ids, string? Fault) Parse(string path, SiteHosts hosts)
    {
        List<Bytes32> ids = [];
        string? fault = null;
        foreach ((int index, string line) in File.ReadAllText(path).ReplaceLineEndings("\n").Split('\n').Index())
        {
            string entry = WithoutMarks(line);
            if ((SiteHosts.ParseId(entry) ?? FindIdInUrl(entry, hosts)) is { } id)
                ids.Add(id);
            else if (entry.Length > 0)
                fault ??= $"line {index + 1} of {path} is not the id, host or URL of a blob, collection or site: '{entry}'";
        }

        return (ids, fault);
    }

    /// <summary>Extracts the id from a URL. Any domain is accepted, because an abuse report may refer to another gateway.</summary>
    private static Bytes32? FindIdInUrl(string entry, SiteHosts hosts)
    {
        string absolute = entry.Contains("://", StringComparison.Ordinal) ? entry : $"http://{entry}";
        if (!Uri.TryCreate(absolute, UriKind.Absolute, out Uri? url))
            return null;
        if (hosts.IsOrigin(url.Host, out Bytes32? id))
            return id;

        IEnumerable<string> route = url.AbsolutePath.Split('/').SkipWhile(static name => name is not ("v1" or "v1alpha"));
        return SiteHosts.IdInHost(url.Host) ?? route.Select(ParseSegment).FirstOrDefault(static found => found is not null);
    }

    private static Bytes32? ParseSegment(string name) =>
        QuiltPatchId.TryParse(name, out QuiltPatchId patch) ? patch.Quilt.Bytes : SiteHosts.ParseId(name);

    private static string WithoutMarks(string line)
    {
        string text = line.Split('#')[0].Trim();
        // Require the space after a list marker, because an id can itself begin with a dash.
        return (text.StartsWith("- ", StringComparison.Ordinal) ? text[2..].Trim() : text).Trim('"', '\'');
    }

    /// <summary>Identifies a version of the file. It includes the length, because two quick edits can have the same timestamp.</summary>
    private readonly record struct Stamp(DateTime Changed, long Length)
    {
        public static Stamp Of(string path)
        {
            try
            {
                // Kubernetes mounts files as symbolic links, and a link has its own timestamp, so use the target's.
                FileInfo named = new(path);
                FileSystemInfo? target = named.LinkTarget is null ? named : named.ResolveLinkTarget(returnFinalTarget: true);
                return target is FileInfo { Exists: true } file ? new Stamp(file.LastWriteTimeUtc, file.Length) : default;
            }
            catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
            {
                // Reading the file will also fail, and that failure reports the cause.
                return default;
            }
        }
    }

    private sealed record Contents(Stamp Stamp, FrozenSet<Bytes32> Ids, string? Fault);

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Warning, "The blocklist was not fully reloaded: {Cause}.")]
        public static partial void Unreadable(ILogger logger, string cause);
    }
}

/// <summary>
/// Reports an invalid blocklist file in <c>/health</c>, because content that the operator meant to block may still be served.
/// </summary>
internal sealed class BlocklistCheck(Blocklist blocklist) : IJob
{
    public JobOptions Options { get; } = new("blocklist") { NeedsLedger = false, MaxBackoffPeriods = 1 };

    public TimeSpan Period => TimeSpan.FromSeconds(10);

    public Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        // The message does not quote the file, because /health is public.
        const string Failure = "the file of --blocklist is unreadable or has an invalid line; the log has the cause";
        return Task.FromResult(StepResult.FailedIf(blocklist.FindFault() is null ? null : Failure));
    }
}
