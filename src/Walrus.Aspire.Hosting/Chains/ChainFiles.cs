using Aspire.Hosting.ApplicationModel;

namespace Aspire.Hosting;

/// <summary>
/// The files that hold a chain's state and keys. The state is kept in the network's data folder if it has one, and otherwise lasts for one
/// run.
/// </summary>
internal sealed class ChainFiles(WalrusResource network)
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly Lazy<string> _temporary = new(static () => Directory.CreateTempSubdirectory("walrus-chain-").FullName);

    /// <summary>Creates the folder for anvil's state, and returns the path of the state file.</summary>
    public string PrepareState()
    {
        string folder = network.DataFolder ?? _temporary.Value;
        if (OperatingSystem.IsWindows())
            Directory.CreateDirectory(folder);
        else
            Directory.CreateDirectory(folder, OwnerOnly | UnixFileMode.UserExecute);
        return Path.Combine(folder, "anvil.json");
    }

    public string WriteKey(string name, string key)
    {
        string file = Path.Combine(_temporary.Value, $"{name}.key");
        File.WriteAllText(file, key);
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(file, OwnerOnly);
        return file;
    }

    public void DeleteTemporary()
    {
        if (_temporary.IsValueCreated)
            Directory.Delete(_temporary.Value, recursive: true);
    }
}
