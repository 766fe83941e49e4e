using Walrus.Core.Files;
using Walrus.Hosting.Options;

namespace Walrus.Hosting.S3;

/// <summary>
/// A marker file that stops S3 from packing, merging and converting blobs after a start with <c>--disks-were-replaced</c>. The new disks
/// may be the wrong ones, and data moved onto them could be lost when the right ones return. The file is removed once the nodes have
/// recovered every blob. If the old disks are permanently lost, the operator can delete the file to let S3 continue.
/// </summary>
internal sealed class ReplacementNote(ServerOptions options)
{
    public string? FilePath { get; } =
        options is { Disks: not null, DataFolder: { } data } ? Path.GetFullPath(Path.Combine(data, "disks-replaced")) : null;

    public bool Exists => File.Exists(FilePath);

    /// <summary>
    /// Creates the <c>disks-replaced</c> file if <c>--disks-were-replaced</c> is set. Call this before recording the new disks. Otherwise,
    /// a crash could leave the new disks in use while the file is missing.
    /// </summary>
    public void WriteIfFlagged()
    {
        if (options.DisksWereReplaced && FilePath is not null && !Exists)
            DurableFile.Create(FilePath, []);
    }

    public void Remove() => File.Delete(FilePath!);
}
