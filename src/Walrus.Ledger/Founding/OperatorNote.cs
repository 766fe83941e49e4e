using System.Globalization;
using System.Text;
using Walrus.Core.Files;

namespace Walrus.Ledger.Founding;

/// <summary>
/// The options of <c>walrus operator init</c>, saved next to the keys so that the server and later commands can reuse them.
/// </summary>
/// <param name="Name">The node's name.</param>
/// <param name="Url">The node's URL.</param>
/// <param name="Capacity">The node's capacity in encoded bytes.</param>
internal sealed record OperatorNote(string Name, Uri Url, ulong Capacity)
{
    public const string Extension = ".operator";

    public static bool Exists(string keysFolder) => FindFile(keysFolder) is not null;

    /// <summary>Reads the operator file in a key folder. Returns null unless there is exactly one such file.</summary>
    /// <exception cref="InvalidDataException">The file is corrupt.</exception>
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
