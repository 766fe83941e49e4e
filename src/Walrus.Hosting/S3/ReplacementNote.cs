using Walrus.Core.Files;
using Walrus.Hosting.Options;

namespace Walrus.Hosting.S3;

/// <summary>
/// A marker file that exists from a start with <c>--disks-were-replaced</c> until the nodes have healed, also across restarts. An operator
/// confirms that the disks are lost by deleting it.
/// </summary>
internal sealed class ReplacementNote(ServerOptions options)
{
    public string? FilePath { get; } =
        options is { Disks: not null, DataFolder: { } data } ? Path.GetFullPath(Path.Combine(data, "disks-replaced")) : null;

    public bool Exists => File.Exists(FilePath);

    /// <summary>Call this before the new disks are recorded, because the next start no longer needs the flag after that.</summary>
    public void WriteIfFlagged()
    {
        if (options.DisksWereReplaced && FilePath is not null && !Exists)
            DurableFile.Create(FilePath, []);
    }

    public void Remove() => File.Delete(FilePath!);
}
