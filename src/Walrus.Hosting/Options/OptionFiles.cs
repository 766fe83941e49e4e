using Walrus.Client.Files;
using Walrus.Core.Files;
using Walrus.Gateway.Administration;
using Walrus.Ledger.Networks;

namespace Walrus.Hosting.Options;

/// <summary>Opens the files and folders that options name. Each error names its option.</summary>
internal static class OptionFiles
{
    /// <summary>Creates the folder if it does not exist. Nothing is written to an existing folder, because its disk may be full.</summary>
    /// <exception cref="OptionException">The folder cannot be created or accessed.</exception>
    public static void PrepareDataFolder(string folder)
    {
        if (File.Exists(folder))
            throw new OptionException($"--data {folder}: this is a file. Expected a folder, or a name for a new one.");
        if (ImageContainer.IsRunning)
            ContainerFolders.RequireUnambiguous(Path.GetFullPath(folder), AppContext.BaseDirectory, root: "/");
        ContainerFolders.RequireWritable(folder);
        try
        {
            DurableFile.CreateFolder(folder);
            using IEnumerator<string> entries = Directory.EnumerateFileSystemEntries(folder).GetEnumerator();
            entries.MoveNext();
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            throw new OptionException($"--data {folder}: cannot use this folder: {ex.Message}");
        }
    }

    /// <summary>Reads a genesis.</summary>
    /// <exception cref="OptionException">There is no such file, it cannot be read, or it holds something else.</exception>
    public static async Task<Genesis> ReadGenesisAsync(string file, CancellationToken cancellationToken)
    {
        try
        {
            return LedgerFiles.ReadGenesis(await File.ReadAllBytesAsync(file, cancellationToken));
        }
        catch (Exception ex) when (ex is FileNotFoundException or DirectoryNotFoundException)
        {
            throw new OptionException($"--genesis {file}: there is no such file. `walrus genesis` writes one.");
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            throw new OptionException($"--genesis {file}: {ex.Message}");
        }
        catch (WrongFileException exception)
        {
            throw new OptionException($"--genesis {file}: this {exception.Message}");
        }
    }

    /// <summary>Reads the token, ignoring surrounding white space.</summary>
    /// <exception cref="OptionException">The file is unreadable or has no valid token. The message never contains the token.</exception>
    public static AdminToken ReadAdminToken(string file)
    {
        try
        {
            return AdminToken.TryCreate(File.ReadAllText(file).Trim(), out AdminToken? token)
                ? token
                : throw new OptionException(
                    $"--admin-token-file {file}: expected one token of at least {AdminToken.MinLength} letters, digits or symbols. "
                        + "`head -c 32 /dev/urandom | base64` makes one.");
        }
        catch (Exception ex) when (ex is FileNotFoundException or DirectoryNotFoundException)
        {
            // Do not print the file name, because the user may have passed the token itself.
            throw new OptionException("--admin-token-file: there is no file of this name. Expected a file that holds the token.");
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            throw new OptionException($"--admin-token-file {file}: {ex.Message}");
        }
    }
}
