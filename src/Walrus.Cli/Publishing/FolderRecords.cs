using System.Text;
using Walrus.Cli.Output;
using Walrus.Client.Collections;
using Walrus.Client.Ledger;
using Walrus.Client.Text;
using Walrus.Sdk;

namespace Walrus.Cli.Publishing;

/// <summary>
/// What the command remembers about a folder. It is kept in the user's data, because the folder may be read-only or replaced by each build.
/// </summary>
internal sealed class FolderRecords(string folder, CommandConsole console)
{
    private readonly string _root = FolderScan.Resolve(Path.GetFullPath(folder));

    /// <summary>
    /// Whether the folder was published or downloaded with a key. Unlike the state file, this does not depend on the account or the
    /// network, because whoever forgets the key may forget those options too.
    /// </summary>
    public bool IsPrivate => File.Exists(PrivateMark);

    private string PrivateMark => PathOf($"private/{(OperatingSystem.IsLinux() ? _root : _root.ToUpperInvariant())}");

    public void MarkPrivate() => TryCreate(PrivateMark, "nothing records that this folder is private");

    public void MarkPublic()
    {
        if (IsPrivate)
            File.Delete(PrivateMark);
    }

    /// <summary>Returns the default state file, or null if it cannot be written.</summary>
    public string? FindStateFile(NetworkDetails network, WalrusAccount? account) =>
        TryCreate(PathOf($"{network.Info.NetworkId}/{account?.Address}/{_root}"), "without --state, the next run sends everything again");

    private static string PathOf(string record)
    {
        string data =
            Environment.GetFolderPath(Environment.SpecialFolder.LocalApplicationData, Environment.SpecialFolderOption.DoNotVerify);
        string name = Chunk.HashOf(Encoding.UTF8.GetBytes(record)).ToString();
        return Path.Combine(data.Length > 0 ? data : Path.GetTempPath(), "walrus", "publish", name);
    }

    private string? TryCreate(string path, string otherwise)
    {
        try
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.AppendAllText(path, "");
            return path;
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            console.Error.WriteLine($"Warning: {otherwise}: {ex.Message.Visible()}");
            return null;
        }
    }
}
