using System.IO.Enumeration;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace Walrus.Client.Files;

/// <summary>
/// Transfers the files that root creates in another user's folder to that user. The code must expect that the user creates symbolic links
/// in the folder at any time.
/// </summary>
[SupportedOSPlatform("linux")]
internal sealed partial class FolderOwner
{
    private const uint Root = 0;
    private const int WorkingFolder = -100, NoFollow = 0x100, EmptyPath = 0x1000, BasicFields = 0x7ff, PathOnly = 0x200000;

    private static readonly EnumerationOptions Everything = new() { RecurseSubdirectories = true, AttributesToSkip = 0 };

    private readonly Status _owner;
    private readonly string[] _places;
    private readonly HashSet<(string Path, ulong Inode)> _before;

    private FolderOwner(Status owner, string[] places)
    {
        _owner = owner;
        _places = Array.ConvertAll(places, static place => ResolveLinks(Path.GetFullPath(place)));
        _before = [.. ListOwnedByRoot()];
    }

    /// <summary>Finds the owner of the first existing folder that root does not own, or returns null if there is none.</summary>
    /// <param name="folders">The folders in which root may create files.</param>
    /// <param name="file">A file outside these folders that root may create.</param>
    public static FolderOwner? Find(string[] folders, string? file)
    {
        Status? owner = folders.Select(static folder => FindStatus(folder, flags: 0)).FirstOrDefault(static found => found?.User > Root);
        return owner is { } user ? new FolderOwner(user, file is null ? folders : [.. folders, file]) : null;
    }

    /// <summary>Transfers the files that root created since <see cref="Find"/> to the owner. Root keeps its older files.</summary>
    /// <exception cref="IOException">The owner of a file cannot be changed.</exception>
    public void TakeNewFiles()
    {
        // Transfer a folder after its contents. Otherwise its new owner could replace the remaining files with links.
        foreach ((string path, _) in ListOwnedByRoot().Except(_before).OrderByDescending(static entry => entry.Path.Length))
        {
            // If the path now resolves to a different location, it contains a link and is skipped.
            using SafeFileHandle file = Open(path, PathOnly);
            if (RealPathOf(file) == path && ChangeOwner(file, "", _owner.User, _owner.Group, EmptyPath) != 0)
                throw new IOException($"Cannot give '{path}' to user {_owner.User}: {Marshal.GetLastPInvokeErrorMessage()}.");
        }
    }

    private IEnumerable<(string Path, ulong Inode)> ListOwnedByRoot()
    {
        foreach (string path in _places.SelectMany(ListWithContents))
        {
            if (FindStatus(path, NoFollow) is { User: Root } status)
                yield return (path, status.Inode);
        }
    }

    private static IEnumerable<string> ListWithContents(string place)
    {
        if (!Directory.Exists(place) || ResolveLinks(place) != place)
            return [place];
        FileSystemEnumerable<string> contents = new(place, static (ref entry) => entry.ToFullPath(), Everything)
        {
            ShouldRecursePredicate = static (ref entry) => !entry.Attributes.HasFlag(FileAttributes.ReparsePoint),
        };
        return contents.Append(place);
    }

    /// <summary>Resolves the links in a path. Its last segments do not need to exist yet.</summary>
    private static string ResolveLinks(string path)
    {
        using SafeFileHandle file = Open(path, PathOnly);
        return RealPathOf(file)
            ?? (Path.GetDirectoryName(path) is { } parent ? Path.Combine(ResolveLinks(parent), Path.GetFileName(path)) : path);
    }

    private static string? RealPathOf(SafeFileHandle file) =>
        file.IsInvalid ? null : new FileInfo($"/proc/self/fd/{file.DangerousGetHandle()}").LinkTarget;

    private static SafeFileHandle Open(string path, int flags) => new(OpenDescriptor(path, flags), ownsHandle: true);

    private static Status? FindStatus(string path, int flags) =>
        GetStatus(WorkingFolder, path, flags, BasicFields, out Status status) == 0 ? status : null;

    [LibraryImport("libc", EntryPoint = "statx", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int GetStatus(int folder, string path, int flags, uint mask, out Status status);

    [LibraryImport("libc", EntryPoint = "open", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int OpenDescriptor(string path, int flags);

    [LibraryImport("libc", EntryPoint = "fchownat", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int ChangeOwner(SafeFileHandle file, string path, uint user, uint group, int flags);

    /// <summary>The <c>statx</c> structure, which has the same layout on all architectures.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 256)]
    private struct Status
    {
        [FieldOffset(20)]
        public uint User;

        [FieldOffset(24)]
        public uint Group;

        [FieldOffset(32)]
        public ulong Inode;
    }
}
