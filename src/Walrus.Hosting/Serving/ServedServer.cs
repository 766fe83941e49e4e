using Walrus.Client.Files;
using Walrus.Core.Files;
using Walrus.Hosting.Hardware;
using Walrus.Hosting.Options;
using Walrus.Hosting.Parts;

namespace Walrus.Hosting.Serving;

/// <summary>The data folder and the current settings of a <c>walrus serve</c> server.</summary>
internal sealed record ServedServer(ServedFolder Folder, ServeSettings Settings)
{
    /// <summary>
    /// The <c>--data</c> option that other commands need to find this server. It is empty if the server uses the default folder.
    /// </summary>
    public string DataOption => Folder == ServedFolder.Default ? "" : $" --data {Quote(Folder.Root)}";

    /// <summary>The files of <c>--self-signed</c>, or null without that option.</summary>
    public CertificateFiles? Certificates { get; init; }

    /// <summary>Whether this start replaces what applications have trusted so far.</summary>
    public bool ReplacesTrust { get; init; }

    /// <summary>The only folder of a new server, if the start may create it.</summary>
    public string? NewFolder { get; init; }

    public DateTimeOffset Started { get; init; }

    /// <summary>Quotes a path for a POSIX shell, unless that is unnecessary.</summary>
    public static string Quote(string path) => path.All(static letter => char.IsAsciiLetterOrDigit(letter) || "/._-".Contains(letter))
        ? path
        : $"'{path.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    /// <summary>Creates the data folder, with access for its owner only, and the only folder of a new server.</summary>
    /// <exception cref="OptionException">The process runs as root on Linux, but the server belongs to another user.</exception>
    public void PrepareFolder()
    {
        if (!Directory.Exists(Folder.Root))
        {
            OptionFiles.PrepareDataFolder(Folder.Root);
            PortableFile.MakeFolderPrivate(Folder.Root);
        }

        if (NewFolder is not null)
            DurableFile.CreateFolder(DiskFolders.Slivers(NewFolder));
        if (OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess && FolderOwner.Find([Folder.SettingsFile], file: null) is not null)
        {
            throw new OptionException(
                $"The server in {Folder.Root} belongs to another user, who could not open the files that root would write. Start it as "
                + "that user, or with systemctl. To change the options of a service, add --print-unit. Nothing was changed.");
        }
    }

    /// <summary>
    /// Writes the settings and the files that are derived from them. Call this after the process has acquired its locks, ports and disks,
    /// so that a failed start changes nothing.
    /// </summary>
    public void Save(ServerOptions options)
    {
        Settings.Save(Folder);
        options.Tls?.Renew?.Invoke(Started);
        new Listeners(options).SaveAddresses(Folder);
    }
}
