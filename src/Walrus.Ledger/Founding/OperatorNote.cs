using System.Globalization;
using System.Text;
using Walrus.Core.Files;

namespace Walrus.Ledger.Founding;

/// <summary>What <c>walrus operator init</c> was told, kept beside the keys so that the server and the command need not ask.</summary>
/// <param name="Name">The node's name.</param>
/// <param name="Url">Its URL.</param>
/// <param name="Capacity">The encoded bytes that it offers.</param>
internal sealed record OperatorNote(string Name, Uri Url, ulong Capacity)
{
    public const string Extension = ".operator";

    public static bool Exists(string keysFolder) => FindFile(keysFolder) is not null;

    /// <summary>The note in a key folder; null unless there is exactly one.</summary>
    /// <exception cref="InvalidDataException">It is damaged.</exception>
    public static OperatorNote? Find(string? keysFolder)
    {
        if (FindFile(keysFolder) is not { } path)
            return null;
        return File.ReadAllText(path).Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries) is ["url", var url, "capacity", var bytes]
            && Uri.TryCreate(url, UriKind.Absolute, out Uri? address)
            && ulong.TryParse(bytes, NumberStyles.None, CultureInfo.InvariantCulture, out ulong capacity)
                ? new OperatorNote(Path.GetFileNameWithoutExtension(path), address, capacity)
                : throw new InvalidDataException($"{path} is damaged. Run `walrus operator init` again, which keeps the keys.");
    }

    public void Write(string keysFolder)
    {
        string path = Path.Combine(keysFolder, Name + Extension);
        File.Delete(path);
        string text = string.Create(CultureInfo.InvariantCulture, $"url {Url.AbsoluteUri}\ncapacity {Capacity}\n");
        DurableFile.Create(path, Encoding.UTF8.GetBytes(text));
    }

    private static string? FindFile(string? keysFolder) =>
        Directory.Exists(keysFolder) && Directory.GetFiles(keysFolder, $"*{Extension}") is [string path] ? path : null;
}
