using System.Runtime.InteropServices;

namespace Walrus.Core.Platforms;

/// <summary>The setup that the server and the <c>walrus</c> command need on Windows.</summary>
internal static class WindowsProcess
{
    /// <summary>
    /// The environment variable that makes a server stop when its standard input closes, which also happens when its parent is killed. This
    /// is needed because Windows has no signal that targets a single process.
    /// </summary>
    public const string StopWithInputVariable = "WALRUS_STOP_WITH_INPUT";

    public const string RuntimeMissing = "The Microsoft Visual C++ runtime (vcruntime140.dll) is not installed. Signatures need it.";
    public const string RuntimeRemedy = "Install the Microsoft Visual C++ Redistributable, version 2015 or later.";

    /// <summary>Whether libsodium cannot be loaded because the Visual C++ runtime that it links against is missing.</summary>
    public static bool LacksRuntime =>
        OperatingSystem.IsWindows() && !NativeLibrary.TryLoad("vcruntime140.dll", out _)
        && !NativeLibrary.TryLoad("libsodium", typeof(WindowsProcess).Assembly, searchPath: null, out _);

    /// <summary>Makes the console write Unicode to a terminal and UTF-8 to files and pipes, whatever its code page is.</summary>
    public static void UseUnicodeOutput()
    {
        // Use UTF-16 rather than UTF-8, because UTF-8 would change the console's code page, which is shared with the shell.
        Console.OutputEncoding = System.Text.Encoding.Unicode;
        if (Console.IsOutputRedirected)
            Console.SetOut(new StreamWriter(Console.OpenStandardOutput()) { AutoFlush = true });
        if (Console.IsErrorRedirected)
            Console.SetError(new StreamWriter(Console.OpenStandardError()) { AutoFlush = true });
    }
}
