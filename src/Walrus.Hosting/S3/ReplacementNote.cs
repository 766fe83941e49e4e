using Walrus.Core.Files;
using Walrus.Hosting.Options;

namespace Walrus.Hosting.S3;

/// <summary>
/// A marker file that stops S3 from repacking data after a start with <c>--disks-were-replaced</c>. This lets the operator put the old
/// disks back if the replacement was a mistake. The file is removed once the nodes have recovered every blob. If the old disks are lost for
/// good, the operator can delete it.
/// </summary>
internal sealed class ReplacementNote(ServerOptions options)
{
    public string? FilePath { get; } =
        options is { Disks: not null, DataFolder: { } data } ? Path.GetFullPath(Path.Combine(data, "disks-replaced")) : null;

    public bool Exists => File.Exists(FilePath);

    /// <summary>
    /// Creates the marker file if <c>--disks-were-replaced</c> is set. Call this before recording the new disks, so that S3 stays paused
    /// even after a crash.
    /// </summary>
    public void WriteIfFlagged()
    {
        if (options.DisksWereReplaced && FilePath is not null && !Exists)
            DurableFile.Create(FilePath, []);
    }

    public void Remove() => File.Delete(FilePath!);
}
