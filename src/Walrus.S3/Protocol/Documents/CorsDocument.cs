using System.Xml.Linq;
using Walrus.S3.Model;
using Walrus.S3.Protocol.Requests;
using static Walrus.S3.Protocol.Requests.S3Xml;
using static Walrus.S3.Protocol.Requests.XmlShape;

namespace Walrus.S3.Protocol.Documents;

/// <summary>Reads and writes CORS rules as XML.</summary>
internal static class CorsDocument
{
    private const int MaxRules = 100;

    private static readonly string[] Methods = ["GET", "HEAD", "PUT", "POST", "DELETE"];

    private static readonly XmlShape Shape = One("CORSConfiguration", Many(
        "CORSRule", "ID", Many("AllowedOrigin"), Many("AllowedMethod"), Many("AllowedHeader"), Many("ExposeHeader"), "MaxAgeSeconds"));

    public static CorsRule[] Read(byte[] document) =>
        Parse(document, Shape).Children("CORSRule").Select(ReadRule).ToArray() is { Length: > 0 and <= MaxRules } rules
            ? rules
            : throw S3Exception.MalformedXml($"A CORS configuration has 1 to {MaxRules} rules.");

    public static XElement Describe(CorsRule[] rules) => Element("CORSConfiguration", rules.Select(static rule => Element(
        "CORSRule",
        Field("ID", rule.Id),
        rule.Headers.Select(static header => Field("AllowedHeader", header)),
        rule.Methods.Select(static method => Field("AllowedMethod", method)),
        rule.Origins.Select(static origin => Field("AllowedOrigin", origin)),
        rule.Exposed.Select(static header => Field("ExposeHeader", header)),
        Field("MaxAgeSeconds", rule.MaxAgeSeconds))));

    private static CorsRule ReadRule(XElement xml)
    {
        int? maxAge = (int?)S3Request.ParseNumber("MaxAgeSeconds", xml.Text("MaxAgeSeconds"), 0, int.MaxValue);
        CorsRule rule = new(xml.Text("ID"), All("AllowedOrigin"), All("AllowedMethod"), All("AllowedHeader"), All("ExposeHeader"), maxAge);
        if (rule is { Origins: [] } or { Methods: [] })
            throw S3Exception.MalformedXml("Every CORSRule needs an AllowedOrigin and an AllowedMethod.");
        if (rule.Methods.Except(Methods).FirstOrDefault() is { } method)
            throw S3Exception.InvalidRequest($"Invalid AllowedMethod '{method}': expected {string.Join(", ", Methods)}.");
        if (rule.Origins.Concat(rule.Headers).FirstOrDefault(static pattern => pattern.AsSpan().Count('*') > 1) is { } wild)
            throw S3Exception.InvalidRequest($"'{wild}' has more than one wildcard.");
        return Array.Find(rule.Exposed, static header => !ObjectHeaders.IsName(header)) is { } invalid
            ? throw S3Exception.InvalidRequest($"Invalid ExposeHeader '{invalid}': expected the name of a header.")
            : rule;

        string[] All(string name) => [.. xml.Children(name).Select(static element => element.Value.Trim())];
    }
}
