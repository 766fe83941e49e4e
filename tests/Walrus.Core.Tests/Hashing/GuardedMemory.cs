using System.Runtime.InteropServices;

namespace Walrus.Core.Tests.Hashing;

/// <summary>Memory between two inaccessible guard pages, so that any out-of-bounds read or write crashes the process.</summary>
internal sealed unsafe partial class GuardedMemory : IDisposable
{
    private const int None = 0, ReadWrite = 3;
    private const int Commit = 0x1000, Reserve = 0x2000, Release = 0x8000, PageNoAccess = 1, PageReadWrite = 4;
    private static readonly int PrivateAnonymous = OperatingSystem.IsMacOS() ? 0x1002 : 0x22;
    private readonly nint _mapping;
    private readonly nuint _mappingSize;
    private readonly nuint _page = (nuint)Environment.SystemPageSize;

    /// <summary>Allocates at least <paramref name="size"/> bytes.</summary>
    public GuardedMemory(int size)
    {
        nuint inner = ((nuint)size + _page - 1) / _page * _page;
        _mappingSize = inner + 2 * _page;
        Size = (int)inner;
        if (OperatingSystem.IsWindows())
        {
            _mapping = VirtualAlloc(0, _mappingSize, Reserve, PageNoAccess);
            Assert.NotEqual(0, _mapping);
            Assert.NotEqual(0, VirtualAlloc(_mapping + (nint)_page, inner, Commit, PageReadWrite));
            return;
        }

        _mapping = Map(0, _mappingSize, None, PrivateAnonymous, -1, 0);
        Assert.NotEqual(-1, _mapping);
        Assert.Equal(0, Protect(_mapping + (nint)_page, inner, ReadWrite));
    }

    /// <summary>The number of accessible bytes.</summary>
    public int Size { get; }

    /// <summary>Returns the first <paramref name="size"/> bytes, which directly follow a guard page.</summary>
    public Span<byte> AtStart(int size) => new Span<byte>((byte*)_mapping + _page, Size)[..size];

    /// <summary>Returns the last <paramref name="size"/> bytes, which directly precede a guard page.</summary>
    public Span<byte> AtEnd(int size) => new Span<byte>((byte*)_mapping + _page, Size)[^size..];

    /// <inheritdoc/>
    public void Dispose() =>
        Assert.True(OperatingSystem.IsWindows() ? VirtualFree(_mapping, 0, Release) != 0 : Unmap(_mapping, _mappingSize) == 0);

    [LibraryImport("kernel32")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial nint VirtualAlloc(nint address, nuint length, int type, int protection);

    [LibraryImport("kernel32")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int VirtualFree(nint address, nuint length, int type);

    [LibraryImport("libc", EntryPoint = "mmap")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial nint Map(nint address, nuint length, int protection, int flags, int file, nint offset);

    [LibraryImport("libc", EntryPoint = "mprotect")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Protect(nint address, nuint length, int protection);

    [LibraryImport("libc", EntryPoint = "munmap")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Unmap(nint address, nuint length);
}
