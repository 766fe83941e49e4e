namespace Walrus.Storage.Tests;

/// <summary>A temporary folder for one test, which is deleted afterwards.</summary>
public sealed class TemporaryFolder : IDisposable
{
    private const string MemoryDisk = "/dev/shm";

    public string Path { get; }

    /// <summary>Creates the folder on a RAM disk if there is one, for tests that open a store hundreds of times.</summary>
    public static TemporaryFolder InMemory() => Directory.Exists(MemoryDisk)
        ? new(Directory.CreateDirectory(System.IO.Path.Combine(MemoryDisk, System.IO.Path.GetRandomFileName())).FullName)
        : new();

    public TemporaryFolder() => Path = Directory.CreateTempSubdirectory("walrus-storage-").FullName;

    private TemporaryFolder(string path) => Path = path;

    /// <summary>Copies a folder as a process kill would leave it. Lock files are skipped, because locks end with their process.</summary>
    public static void Copy(string from, string to)
    {
        // Retry if the files change during the copy, as in a background index compaction, because the copy would be inconsistent.
        for (string[] before = Files(from); !TryCopy(from, before, to) || !before.SequenceEqual(Files(from)); before = Files(from))
            Directory.Delete(to, recursive: true);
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

    public void Dispose() => Directory.Delete(Path, recursive: true);
}
