using System.Runtime.InteropServices;
using Microsoft.Extensions.Configuration;

namespace Aspire.Hosting;

/// <summary>Finds Foundry's anvil: in the application's npm packages, on the PATH, or where Foundry installs it.</summary>
internal static class AnvilProgram
{
    public static string Find(string appHostFolder, IConfiguration environment)
    {
        string file = OperatingSystem.IsWindows() ? "anvil.exe" : "anvil";
        string home = environment["HOME"] ?? Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);
        string[] folders =
        [
            .. NpmFolders(appHostFolder),
            .. (environment["PATH"] ?? "").Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries),
            Path.Combine(home, ".foundry", "bin"),
        ];
        return folders.Select(folder => Path.GetFullPath(Path.Combine(folder, file))).FirstOrDefault(File.Exists)
            ?? throw new DistributedApplicationException(
                "The chain needs anvil, which is not installed. Install Foundry (https://getfoundry.sh), or run this in "
                    + $"'{appHostFolder}': npm install --ignore-scripts @foundry-rs/anvil@1.7.1");
    }

    // Look for the native executable, because the package's wrapper script would require Node.js.
    private static IEnumerable<string> NpmFolders(string start)
    {
        string system = OperatingSystem.IsWindows() ? "win32" : OperatingSystem.IsMacOS() ? "darwin" : "linux";
        string processor = RuntimeInformation.OSArchitecture == Architecture.Arm64 ? "arm64" : "amd64";
        for (DirectoryInfo? folder = new(start); folder is not null; folder = folder.Parent)
            yield return Path.Combine(folder.FullName, "node_modules", "@foundry-rs", $"anvil-{system}-{processor}", "bin");
    }
}
