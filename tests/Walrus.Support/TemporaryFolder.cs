namespace Walrus.Support;

/// <summary>A temporary folder for one test, which is deleted afterwards.</summary>
public sealed class TemporaryFolder : IDisposable
{
    private const string MemoryDisk = "/dev/shm";

    public TemporaryFolder() => Path = Directory.CreateTempSubdirectory("walrus-test-").FullName;

    private TemporaryFolder(string path) => Path = path;

    public string Path { get; }

    /// <summary>A callback that receives the folder's path just before the folder is deleted. Use it to close open files.</summary>
    public Action<string>? BeforeDelete { get; init; }

    /// <summary>Creates the folder on a RAM disk if there is one, for tests that open a store hundreds of times.</summary>
    public static TemporaryFolder InMemory() => Directory.Exists(MemoryDisk)
        ? new(Directory.CreateDirectory(System.IO.Path.Combine(MemoryDisk, System.IO.Path.GetRandomFileName())).FullName)
        : new();

    /// <summary>Copies a folder as a process kill would leave it. Lock files are skipped, because locks end with their process.</summary>
    public static void Copy(string from, string to)
    {
        // Retry if the files change during the copy, as in a background index compaction, because the copy would be inconsistent.
        for (string[] before = Files(from); !TryCopy(from, before, to) || !before.SequenceEqual(Files(from)); before = Files(from))
            Directory.Delete(to, recursive: true);
    }

    /// <summary>Returns the path of a file in the folder.</summary>
    public string Of(string name) => System.IO.Path.Combine(Path, name);

    /// <summary>Writes a file and returns its path.</summary>
    public string Write(string name, byte[] bytes)
    {
        File.WriteAllBytes(Of(name), bytes);
        return Of(name);
    }

    public void Dispose()
    {
        BeforeDelete?.Invoke(Path);
        Directory.Delete(Path, recursive: true);
    }

    private static bool TryCopy(string from, string[] files, string to)
    {
        try
        {
            Directory.CreateDirectory(to);
            foreach (string file in files)
            {
                string copy = System.IO.Path.Combine(to, file);
                Directory.CreateDirectory(System.IO.Path.GetDirectoryName(copy)!);
                File.Copy(System.IO.Path.Combine(from, file), copy, overwrite: true);
            }
            return true;
        }
        catch (FileNotFoundException)
        {
            return false;
        }
    }

    private static string[] Files(string folder) =>
        [.. Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories)
            .Where(file => System.IO.Path.GetFileName(file) != "lock")
            .Select(file => System.IO.Path.GetRelativePath(folder, file))
            .Order(StringComparer.Ordinal)];
}
