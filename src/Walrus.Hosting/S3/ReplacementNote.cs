using Walrus.Core.Files;
using Walrus.Hosting.Options;

namespace Walrus.Hosting.S3;

/// <summary>
/// A marker file that stops S3 from packing, merging and converting blobs, in case the wrong disks are mounted. It is created when the
/// server starts with <c>--disks-were-replaced</c>, and removed once the nodes have recovered every blob. If the old disks are lost for
/// good, the operator can delete the file to let S3 continue.
/// </summary>
internal sealed class ReplacementNote(ServerOptions options)
{
    public string? FilePath { get; } =
        options is { Disks: not null, DataFolder: { } data } ? Path.GetFullPath(Path.Combine(data, "disks-replaced")) : null;

    public bool Exists => File.Exists(FilePath);

    /// <summary>
    /// Creates the marker file if <c>--disks-were-replaced</c> is set. Call this before recording the new disks, so that a crash cannot
    /// leave them in use without the marker.
    /// </summary>
    public void WriteIfFlagged()
    {
        if (options.DisksWereReplaced && FilePath is not null && !Exists)
            DurableFile.Create(FilePath, []);
    }

    public void Remove() => File.Delete(FilePath!);
}
