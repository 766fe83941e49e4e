using System.Xml.Linq;
using Walrus.S3.Model;
using Walrus.S3.Protocol.Requests;
using static Walrus.S3.Protocol.Requests.S3Xml;
using static Walrus.S3.Protocol.Requests.XmlShape;

namespace Walrus.S3.Protocol.Documents;

/// <summary>Reads and writes tags as XML, and parses the <c>x-amz-tagging</c> header. An empty tag set is represented by null.</summary>
internal static class TagDocument
{
    public const string Header = "x-amz-tagging";
    public const int MaxOnObject = 10, MaxOnBucket = 50;

    private const int MaxKeyLength = 128, MaxValueLength = 256;

    public static readonly XmlShape Tags = Many("Tag", "Key", "Value");

    private static readonly XmlShape Shape = One("Tagging", One("TagSet", Tags));

    public static Tag[]? Read(byte[] document, int limit) => Parse(document, Shape) switch
    {
        { HasElements: false } => null,
        XElement root => ReadSet(root.Child("TagSet") ?? throw S3Exception.MalformedXml("The document has no TagSet."), limit),
    };

    public static Tag[]? ReadSet(XElement? set, int limit) => Validate([.. set.Children("Tag").Select(ReadTag)], limit);

    public static Tag[]? FromHeader(string? text) =>
        Validate([.. S3Request.ParseQuery(text).Select(static pair => new Tag(pair.Key, pair.Value))], MaxOnObject);

    public static Tag ReadTag(XElement tag) => (tag.Text("Key"), tag.Text("Value")) is ({ } key, { } value)
        ? new Tag(key, value)
        : throw S3Exception.MalformedXml("Every Tag needs a Key and a Value.");

    public static XElement Describe(Tag tag) => Element("Tag", Field("Key", tag.Key), Field("Value", tag.Value));

    public static XElement Describe(Tag[]? tags) => Element("Tagging", Element("TagSet", tags?.Select(Describe)));

    private static Tag[]? Validate(Tag[] tags, int limit)
    {
        string? problem = tags switch
        {
            _ when tags.Length > limit => $"There are {tags.Length} tags; the limit is {limit}.",
            _ when tags.Any(static tag => tag.Key.Length is 0 or > MaxKeyLength) =>
                $"A tag's key must have 1 to {MaxKeyLength} characters.",
            _ when tags.Any(static tag => tag.Value.Length > MaxValueLength) =>
                $"A tag's value may have {MaxValueLength} characters at most.",
            _ when tags.DistinctBy(static tag => tag.Key).Count() < tags.Length => "Two tags have the same key.",
            _ => null,
        };
        return problem is not null ? throw new S3Exception(400, "InvalidTag", problem)
            : tags.Length == 0 ? null
            : [.. tags.OrderBy(static tag => tag.Key, StringComparer.Ordinal)];
    }
}
