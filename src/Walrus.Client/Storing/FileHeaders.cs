using System.Net.Http.Headers;
using Walrus.Client.Quilts;

namespace Walrus.Client.Storing;

/// <summary>
/// A file's name and content type. They are uploaded as HTTP headers, stored as blob attributes with the same names, and returned as
/// headers when the blob is read by object id.
/// </summary>
internal sealed record FileHeaders
{
    public const int MaxLength = 255;

    private const string Disposition = "content-disposition";

    public FileHeaders(string? name, string? contentType)
    {
        Name = string.IsNullOrEmpty(name) ? null : name;
        // HttpClient may reformat the header, so only the canonical form comes back unchanged.
        string? canonical = MediaTypeHeaderValue.TryParse(contentType, out MediaTypeHeaderValue? type) ? type.ToString() : contentType;
        ContentType = string.IsNullOrEmpty(canonical) ? null : canonical;
    }

    public static FileHeaders None { get; } = new(null, null);

    public string? Name { get; }

    public string? ContentType { get; }

    /// <summary>
    /// The names and values to use as HTTP headers or blob attributes. A content type always comes with a <c>Content-Disposition</c>,
    /// because a gateway would otherwise discard it.
    /// </summary>
    public IEnumerable<(string Name, string Value)> Pairs
    {
        get
        {
            if (this != None)
                yield return (Disposition, FormatDisposition());
            if (ContentType is not null)
                yield return (FileTypes.Tag, ContentType);
        }
    }

    /// <summary>Creates the headers, deriving a missing content type from the name's extension.</summary>
    public static FileHeaders Guess(string? name, string? contentType) => new(name, contentType ?? FileTypes.Find(name ?? ""));

    /// <summary>Reads the headers from a blob object's attributes, which may have been set by another program.</summary>
    public static FileHeaders Of(IEnumerable<KeyValuePair<string, string>> attributes)
    {
        _ = ContentDispositionHeaderValue.TryParse(Find(Disposition), out ContentDispositionHeaderValue? header);
        return new FileHeaders(header?.FileNameStar ?? header?.FileName?.Trim('"'), Find(FileTypes.Tag));

        string? Find(string name) => attributes.FirstOrDefault(pair => name.Equals(pair.Key, StringComparison.OrdinalIgnoreCase)).Value;
    }

    public static bool IsContentType(string text) =>
        text.Length <= MaxLength && IsPrintable(text) && text == text.Trim() && MediaTypeHeaderValue.TryParse(text, out _);

    /// <summary>
    /// Formats the <c>Content-Disposition</c> value. It uses the plain <c>filename</c> parameter unless the name needs escaping, because
    /// old clients do not support <c>filename*</c>.
    /// </summary>
    private string FormatDisposition() => Name switch
    {
        null => "inline",
        _ when IsPrintable(Name) && !Name.AsSpan().ContainsAny("\"\\%?") => $"inline; filename=\"{Name}\"",
        _ => $"inline; filename*=UTF-8''{Uri.EscapeDataString(Name)}",
    };

    private static bool IsPrintable(string text) => !text.AsSpan().ContainsAnyExceptInRange(' ', '~');
}
