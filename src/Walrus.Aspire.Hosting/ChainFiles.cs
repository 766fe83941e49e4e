using Aspire.Hosting.ApplicationModel;

namespace Aspire.Hosting;

/// <summary>A chain's state and keys. The state lasts as long as the network's: in its data folder, or else for one run.</summary>
internal sealed class ChainFiles(WalrusResource network)
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly Lazy<string> _temporary = new(static () => Directory.CreateTempSubdirectory("walrus-chain-").FullName);

    public bool AreKept => network.Data != "memory";

    /// <summary>Creates the folder of anvil's state, and returns the file's path.</summary>
    public string PrepareState()
    {
        string folder = AreKept ? network.Data : _temporary.Value;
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
