using Walrus.Core.Files;
using Walrus.Hosting.Options;

namespace Walrus.Hosting.S3;

/// <summary>
/// A marker file that is created when the server starts with <c>--disks-were-replaced</c>. It survives restarts, and is removed once the
/// nodes have healed. An operator can delete the file to confirm that the old disks are lost.
/// </summary>
internal sealed class ReplacementNote(ServerOptions options)
{
    public string? FilePath { get; } =
        options is { Disks: not null, DataFolder: { } data } ? Path.GetFullPath(Path.Combine(data, "disks-replaced")) : null;

    public bool Exists => File.Exists(FilePath);

    /// <summary>
    /// Creates the marker file if the flag is set. Call this before the new disks are recorded, because a later start may then omit the
    /// flag.
    /// </summary>
    public void WriteIfFlagged()
    {
        if (options.DisksWereReplaced && FilePath is not null && !Exists)
            DurableFile.Create(FilePath, []);
    }

    public void Remove() => File.Delete(FilePath!);
}
