using System.Runtime.InteropServices;

namespace Walrus.Core.Platforms;

/// <summary>Terminates the process while other threads are still running.</summary>
internal static partial class ProcessExit
{
    /// <summary>
    /// Ends the process immediately. On Unix, no exit handlers run, because <see cref="Environment.Exit"/> would destroy RocksDB's static
    /// objects while other threads use them, and the process could crash instead of returning its exit code. Windows stops the other
    /// threads first, so a normal exit is safe there.
    /// </summary>
    public static void Now(int code)
    {
        if (OperatingSystem.IsWindows())
            Environment.Exit(code);
        Exit(code);
    }

    [LibraryImport("libc", EntryPoint = "_exit")]
    private static partial void Exit(int code);
}
