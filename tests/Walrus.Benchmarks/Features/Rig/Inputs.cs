using System.Security.Cryptography;

namespace Walrus.Benchmarks.Features.Rig;

/// <summary>Makes inputs. Their bytes are new each time, so that no server has them already.</summary>
internal static class Inputs
{
    public static byte[] Bytes(int count)
    {
        byte[] bytes = new byte[count];
        Random.Shared.NextBytes(bytes);
        return bytes;
    }

    public static string WriteFile(string path, byte[] content)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllBytes(path, content);
        return path;
    }

    public static string WriteKey(string path) => WriteFile(path, RandomNumberGenerator.GetBytes(32));

    /// <summary>Puts every second file into one wide folder, and the others into folders of about 20.</summary>
    public static string NameOf(int index) => index % 2 == 0 ? $"wide/item-{index}.bin" : $"deep/{index / 410}/{index / 41}/{index}.bin";

    /// <summary>Makes a file of 0.2 to 6 KB.</summary>
    public static byte[] SmallFile(int index) => Bytes(200 + (int)(index * 7919L % 5800));

    /// <summary>Fills a folder with small files, and returns their total size.</summary>
    public static int WriteFolder(string folder, int files) => Enumerable.Range(0, files).Sum(index =>
    {
        byte[] content = SmallFile(index);
        WriteFile(Path.Combine(folder, NameOf(index)), content);
        return content.Length;
    });

    public static void ChangeOneFile(string folder) => WriteFile(Path.Combine(folder, NameOf(2)), Bytes(777));

    public static void InsertBytes(string file)
    {
        byte[] old = File.ReadAllBytes(file);
        File.WriteAllBytes(file, [.. old.AsSpan(0, old.Length / 3), .. Bytes(777), .. old.AsSpan(old.Length / 3)]);
    }
}
