using System.Runtime.InteropServices;
using System.Text.RegularExpressions;

namespace Walrus.Client.Files;

/// <summary>What the server and the command need to know about a container of the image <c>walrus-server</c>.</summary>
internal static partial class ImageContainer
{
    /// <summary>The name of the data folder that <c>walrus serve</c> creates on its only disk.</summary>
    public const string DataFolderName = "server";

    private const string Variable = "WALRUS_IMAGE", TemporaryVariable = "TMPDIR";
    private const int WriteAndEnter = 3, AccessDenied = 13, ReadOnlyFileSystem = 30;

    private static readonly string[] KernelFolders = ["/proc/", "/sys/", "/dev/"];

    /// <summary>Whether this process runs in such a container.</summary>
    public static bool IsRunning { get; } = OperatingSystem.IsLinux() && Environment.GetEnvironmentVariable(Variable) == "true";

    /// <summary>The user and the group of this process, as <c>chown</c> takes them.</summary>
    public static (uint User, uint Group) Identity => (GetUser(), GetGroup());

    /// <summary>
    /// Lists the folders that may be a server's data folder: each mount, its subfolders, and the data folder of a disk among them.
    /// </summary>
    public static IEnumerable<string> ListDataFolders() => ListDataFolders(File.ReadAllLines("/proc/self/mountinfo"));

    /// <param name="mountTable">The lines of Linux's mount table.</param>
    public static IEnumerable<string> ListDataFolders(string[] mountTable) => mountTable
        .Select(static line => OctalEscape().Replace(line.Split(' ')[4], static code => $"{(char)Convert.ToInt32(code.Value[1..], 8)}"))
        .Where(static point => point != "/" && Directory.Exists(point))
        .Where(static point => !KernelFolders.Any(kernel => $"{point}/".StartsWith(kernel, StringComparison.Ordinal)))
        .SelectMany(static point => Directory.EnumerateDirectories(point, "*", new EnumerationOptions()).Prepend(point))
        .SelectMany(static folder => new[] { folder, Path.Combine(folder, DataFolderName) })
        .Distinct();

    /// <summary>Whether the permissions of a folder keep this process from creating files in it.</summary>
    public static bool IsDenied(string folder) => CheckWriting(folder) == AccessDenied;

    public static bool IsReadOnly(string folder) => CheckWriting(folder) == ReadOnlyFileSystem;

    /// <summary>Keeps temporary files in the data folder if the container has no writable folder for them.</summary>
    /// <param name="creates">Whether to create the folder. Only the server does, so that it belongs to the server's user.</param>
    public static void ProvideTemporaryFolder(string data, bool creates)
    {
        if (Environment.GetEnvironmentVariable(TemporaryVariable) is not null || CheckWriting(Path.GetTempPath()) == 0)
            return;
        string folder = Path.Combine(data, "tmp");
        if (creates)
            Directory.CreateDirectory(folder);
        if (CheckWriting(folder) == 0)
            Environment.SetEnvironmentVariable(TemporaryVariable, folder);
    }

    private static int CheckWriting(string folder) => Access(folder, WriteAndEnter) == 0 ? 0 : Marshal.GetLastPInvokeError();

    [LibraryImport("libc", EntryPoint = "access", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Access(string path, int mode);

    [LibraryImport("libc", EntryPoint = "geteuid")]
    private static partial uint GetUser();

    [LibraryImport("libc", EntryPoint = "getegid")]
    private static partial uint GetGroup();

    [GeneratedRegex(@"\\[0-7]{3}")]
    private static partial Regex OctalEscape();
}
