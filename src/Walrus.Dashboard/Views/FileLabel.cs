using System.Net.Http.Headers;
using Walrus.Client.Text;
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
        string? name = ContentDispositionHeaderValue.TryParse(Find("content-disposition"), out ContentDispositionHeaderValue? header)
            ? header.FileNameStar ?? header.FileName?.Trim('"')
            : Find("filename") ?? Find("name");
        return new FileLabel(name?.Visible(), Find("_walrusBlobType") == Quilt ? Quilt : Find("content-type")?.Visible());

        string? Find(string key) => all.Select(item => item.Find(key)).FirstOrDefault(static value => !string.IsNullOrWhiteSpace(value));
    }
}
