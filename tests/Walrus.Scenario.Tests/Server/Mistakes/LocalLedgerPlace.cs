namespace Walrus.Scenario.Tests.Server.Mistakes;

/// <summary>The folder <c>ledger</c> in a data folder.</summary>
internal sealed class LocalLedgerPlace(string data, string backups) : LedgerPlace
{
    private readonly string _folder = Path.Combine(data, "ledger");

    public override Task SaveAsync(string name)
    {
        Copy(_folder, Backup(name));
        return Task.CompletedTask;
    }

    public override async Task RestoreAsync(string name)
    {
        await RemoveAsync();
        Copy(Backup(name), _folder);
    }

    public override Task RemoveAsync()
    {
        if (Directory.Exists(_folder))
            Directory.Delete(_folder, recursive: true);
        return Task.CompletedTask;
    }

    public override async Task EmptyAsync()
    {
        await RemoveAsync();
        Directory.CreateDirectory(_folder);
    }

    private string Backup(string name) => Path.Combine(backups, name);

    private static void Copy(string from, string to)
    {
        foreach (string file in Directory.EnumerateFiles(from, "*", SearchOption.AllDirectories))
        {
            string copy = Path.Combine(to, Path.GetRelativePath(from, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }
    }
}
