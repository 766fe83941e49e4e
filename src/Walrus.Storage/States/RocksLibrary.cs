using System.Reflection;
using System.Runtime.InteropServices;
using Walrus.Storage.Slivers.Index;

namespace Walrus.Storage.States;

/// <summary>Loads RocksDB's native library, which is not available on every platform.</summary>
internal static class RocksLibrary
{
    private static nint Borrowed { get; set; }

    private static bool IsMusl => RuntimeInformation.RuntimeIdentifier.Contains("musl", StringComparison.Ordinal);

    /// <summary>Returns whether the library can be called.</summary>
    /// <param name="programs">The folders of other programs, from which the library is loaded if this program does not include it.</param>
    public static bool TryLoad(params IEnumerable<string> programs)
    {
        if (IsCallable())
            return true;
        foreach (string file in programs.SelectMany(FilesOf))
        {
            if (!NativeLibrary.TryLoad(file, out nint library))
                continue;
            Borrowed = library;
            return IsCallable();
        }

        return false;
    }

    /// <summary>Resolves the native library for P/Invoke calls. Returns zero to use the runtime's default search.</summary>
    public static nint Resolve(string name, Assembly assembly, DllImportSearchPath? paths) =>
        Borrowed == 0 && IsMusl ? NativeLibrary.Load($"{name}-musl", assembly, paths) : Borrowed;

    private static bool IsCallable()
    {
        try
        {
            Rocks.DestroyBatch(Rocks.CreateBatch());
            return true;
        }
        catch (Exception ex) when (ex is DllNotFoundException or BadImageFormatException)
        {
            return false;
        }
    }

    private static string[] FilesOf(string program)
    {
        (string system, string name) = OperatingSystem.IsWindows() ? ("win", "rocksdb.dll")
            : OperatingSystem.IsMacOS() ? ("osx", "librocksdb.dylib")
            : ("linux", IsMusl ? "librocksdb-musl.so" : "librocksdb.so");
        string processor = RuntimeInformation.ProcessArchitecture == Architecture.Arm64 ? "arm64" : "x64";
        return [Path.Combine(program, name), Path.Combine(program, "runtimes", $"{system}-{processor}", "native", name)];
    }
}
