using System.Net.Http.Headers;
using Walrus.Client.Text;
using Walrus.Ledger.Blobs;

namespace Walrus.Dashboard.Views;

/// <summary>The name and type that one object gives its blob.</summary>
/// <param name="Name">The file name, or null if the attributes have none.</param>
/// <param name="Type">The media type or "quilt", or null if the attributes have none.</param>
public sealed record FileLabel(string? Name, string? Type)
{
    /// <summary>The type of a blob that contains several files.</summary>
    public const string Quilt = "quilt";

    /// <summary>Reads an object's attributes.</summary>
    public static FileLabel Of(BlobAttributes? attributes)
    {
        string? name = ContentDispositionHeaderValue.TryParse(Find("content-disposition"), out ContentDispositionHeaderValue? header)
            ? header.FileNameStar ?? header.FileName?.Trim('"')
            : Find("filename") ?? Find("name");
        return new FileLabel(name?.Visible(), Find("_walrusBlobType") == Quilt ? Quilt : Find("content-type")?.Visible());

        string? Find(string key) => attributes?.Find(key) is { } value && !string.IsNullOrWhiteSpace(value) ? value : null;
    }
}
