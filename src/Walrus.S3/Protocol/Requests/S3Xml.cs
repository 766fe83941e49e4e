using System.Globalization;
using System.Text;
using System.Xml;
using System.Xml.Linq;
using Microsoft.AspNetCore.Http;
using Walrus.Client.Text;

namespace Walrus.S3.Protocol.Requests;

/// <summary>Reads and writes S3's XML documents. Control characters in keys travel as character references, as on Amazon.</summary>
internal static class S3Xml
{
    private const int MaxDepth = 8, MaxAttributes = 16;

    private static readonly XNamespace Namespace = "http://s3.amazonaws.com/doc/2006-03-01/";
    private static readonly XmlReaderSettings Reading = new() { CheckCharacters = false, DtdProcessing = DtdProcessing.Prohibit };
    private static readonly XmlWriterSettings Writing = new()
    {
        CheckCharacters = false,
        Encoding = new UTF8Encoding(false),
        NewLineHandling = NewLineHandling.Entitize,
        OmitXmlDeclaration = true,
    };

    public static XElement Element(string name, params object?[] content) => new(Namespace + name, content);

    /// <summary>An element with one value; none if the value is null.</summary>
    public static XElement? Field(string name, object? value) => value switch
    {
        null => null,
        DateTimeOffset time => Field(name, time.UtcDateTime.ToString("O", CultureInfo.InvariantCulture)[..23] + "Z"),
        byte[] bytes => Field(name, Convert.ToBase64String(bytes)),
        _ => new XElement(Namespace + name, value),
    };

    public static XElement User(string name, string user) => Element(name, Field("ID", user), Field("DisplayName", user));

    public static Task AnswerAsync(this S3Request request, string root, params object?[] content) =>
        WriteAsync(request.Http, Element(root, content));

    public static Task WriteErrorAsync(HttpContext http, S3Exception error) => WriteAsync(http, new XElement(
        "Error",
        new XElement("Code", error.Code),
        new XElement("Message", error.Message.Visible()),
        new XElement("Resource", http.Request.Path.ToUriComponent()),
        new XElement("RequestId", http.TraceIdentifier),
        new XElement("HostId", "walrus")));

    public static XElement Parse(byte[] document, string root)
    {
        try
        {
            // Building a deep tree takes quadratic time.
            using var scan = XmlReader.Create(new MemoryStream(document), Reading);
            while (scan.Read())
            {
                if (scan.Depth > MaxDepth || scan.AttributeCount > MaxAttributes)
                    throw new XmlException("It is nested too deeply, or has too many attributes.");
            }

            using var reader = XmlReader.Create(new MemoryStream(document), Reading);
            var element = XElement.Load(reader);
            return element.Name.LocalName == root ? element : throw new XmlException($"Its root is {element.Name.LocalName}.");
        }
        catch (XmlException malformed)
        {
            throw S3Exception.MalformedXml($"The body is not a valid {root} document. {malformed.Message}");
        }
    }

    // Clients send their documents with and without the namespace.
    public static IEnumerable<XElement> Children(this XElement parent, string name) =>
        parent.Elements().Where(child => child.Name.LocalName == name);

    public static string? Text(this XElement parent, string name) => parent.Children(name).FirstOrDefault()?.Value;

    private static async Task WriteAsync(HttpContext http, XElement root)
    {
        using MemoryStream document = new();
        document.Write("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n"u8);
        using (var writer = XmlWriter.Create(document, Writing))
            root.WriteTo(writer);

        (http.Response.ContentType, http.Response.ContentLength) = ("application/xml", document.Length);
        await http.Response.Body.WriteAsync(document.GetBuffer().AsMemory(0, (int)document.Length));
    }
}
