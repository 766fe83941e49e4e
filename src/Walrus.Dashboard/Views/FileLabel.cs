using System.Net.Http.Headers;
using Walrus.Ledger.Blobs;

namespace Walrus.Dashboard.Views;

/// <summary>The original file, as a blob's attributes describe it.</summary>
/// <param name="Name">Its name; null when they do not tell.</param>
/// <param name="Type">Its media type, or "quilt"; null when they do not tell.</param>
public sealed record FileLabel(string? Name, string? Type)
{
    /// <summary>The type of blobs that have files in them.</summary>
    public const string Quilt = "quilt";

    /// <summary>Reads the attributes of all objects of a blob; the first that tells counts.</summary>
    public static FileLabel Of(IEnumerable<BlobAttributes?> attributes)
    {
        BlobAttributes[] all = [.. attributes.OfType<BlobAttributes>()];
        return new FileLabel(
            Find("content-disposition") is { } text
            && ContentDispositionHeaderValue.TryParse(text, out ContentDispositionHeaderValue? header)
                ? header.FileNameStar ?? header.FileName?.Trim('"')
                : Find("filename") ?? Find("name"),
            Find("_walrusBlobType") == Quilt ? Quilt : Find("content-type"));

        string? Find(string key) => all.Select(item => item.Find(key)).FirstOrDefault(static value => !string.IsNullOrWhiteSpace(value));
    }
}
