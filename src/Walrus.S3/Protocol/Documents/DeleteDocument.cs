using System.Text;
using System.Xml.Linq;
using Walrus.S3.Catalog;
using Walrus.S3.Protocol.Requests;
using static Walrus.S3.Protocol.Requests.S3Xml;
using static Walrus.S3.Protocol.Requests.XmlShape;

namespace Walrus.S3.Protocol.Documents;

/// <summary>Parses the keys and versions in the XML body of a bulk delete.</summary>
internal static class DeleteDocument
{
    private static readonly XmlShape Shape = One("Delete", Many("Object", "Key", "VersionId", "ETag", "Size", "LastModifiedTime"), "Quiet");

    public static Deletions Read(byte[] document)
    {
        XElement root = Parse(document, Shape);
        XElement[] entries = [.. root.Children("Object")];
        if (entries.Length is 0 or > S3Request.MaxPageSize || !entries.All(static entry => IsKey(entry.Text("Key"))))
            throw S3Exception.MalformedXml($"A request deletes 1 to {S3Request.MaxPageSize} objects, each with a Key of valid Unicode.");
        return new Deletions(Array.ConvertAll(entries, ReadEntry), bool.TryParse(root.Text("Quiet"), out bool isQuiet) && isQuiet);
    }

    /// <summary>Rejects unpaired surrogates, which would be encoded as the replacement character and so name a different key.</summary>
    private static bool IsKey(string? key) => key is { Length: > 0 } && Encoding.UTF8.GetString(key.ToUtf8()) == key;

    /// <summary>Reads one entry. An invalid entry is rejected without affecting the others.</summary>
    private static Deletion ReadEntry(XElement xml)
    {
        Deletion entry = new(xml.Text("Key")!, xml.Text("VersionId"), xml.Text("ETag"));
        try
        {
            S3Request.RequireKeyLength(entry.Key);
            return (xml.Text("Size") ?? xml.Text("LastModifiedTime")) is null
                ? entry with { Version = S3Request.ParseVersion(entry.Version) }
                : throw S3Exception.NotImplemented("conditions on size or time");
        }
        catch (S3Exception exception)
        {
            bool isVersion = exception.Details is [(_, "versionId"), ..];
            return entry with { Refusal = isVersion ? S3Exception.NoSuchVersion(entry.Key, entry.Version!) : exception };
        }
    }
}
