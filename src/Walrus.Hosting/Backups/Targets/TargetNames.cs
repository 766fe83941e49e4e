using System.Globalization;
using System.Text.RegularExpressions;

namespace Walrus.Hosting.Backups.Targets;

/// <summary>A stored copy of a blob. <c>Hash</c> is the keyed hash of the blob's id. Only damage leads to a copy other than 0.</summary>
internal readonly record struct BlobCopy(string Hash, int Number)
{
    public string File => $"{TargetNames.Blobs}{Hash[..2]}/{Name}";

    /// <summary>The file that says that this copy is damaged.</summary>
    public string Mark => TargetNames.Damaged + Name;

    private string Name => Number == 0 ? Hash : $"{Hash}.{Number}";
}

/// <summary>The names of a target's files, as docs/spec/backups.md lists them. Other files are ignored, and never deleted.</summary>
internal static partial class TargetNames
{
    public const string Header = "walrus-backups", SpareHeader = "walrus-backups.spare";
    public const string Lists = "lists/", Archives = "archives/", Absent = "absent/", Backups = "backups/";
    public const string Blobs = "blobs/", Damaged = "damaged/";

    public static readonly string[] Headers = [Header, SpareHeader];

    public static readonly string[] Folders =
        [.. new[] { Lists, Archives, Absent, Backups, Blobs, Damaged }.Select(static folder => folder.TrimEnd('/'))];

    public static string Of(string folder, long number) => string.Create(CultureInfo.InvariantCulture, $"{folder}{number:D10}");

    public static long? FindNumber(string folder, string name) =>
        long.TryParse(name.AsSpan(folder.Length), NumberStyles.None, CultureInfo.InvariantCulture, out long number)
            && Of(folder, number) == name
            ? number
            : null;

    /// <summary>Parses the name of a copy or of its mark.</summary>
    public static BlobCopy? FindCopy(string name)
    {
        if (CopyName().Match(name) is not { Success: true, Groups: [_, var hash, var number] })
            return null;
        BlobCopy copy = new(hash.Value, number.Success ? int.Parse(number.ValueSpan, CultureInfo.InvariantCulture) : 0);
        return name == copy.File || name == copy.Mark ? copy : null;
    }

    [GeneratedRegex(@"/([0-9a-f]{32})(?:\.([0-9]{1,9}))?$")]
    private static partial Regex CopyName();
}
