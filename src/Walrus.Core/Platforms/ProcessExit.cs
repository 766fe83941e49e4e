using System.Runtime.InteropServices;

namespace Walrus.Core.Platforms;

/// <summary>Ends a process whose other threads are still working.</summary>
internal static partial class ProcessExit
{
    /// <summary>
    /// Exits without running any handler. On Unix, <see cref="Environment.Exit"/> destroys RocksDB's static objects while other threads use
    /// them, and the process may then crash instead of returning its code. Windows stops those threads first.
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
