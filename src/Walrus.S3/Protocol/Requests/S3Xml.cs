using System.Globalization;
using System.Text;
using System.Xml;
using System.Xml.Linq;
using Microsoft.AspNetCore.Http;
using Walrus.Client.Text;

namespace Walrus.S3.Protocol.Requests;

/// <summary>Reads and writes S3's XML documents. As on Amazon S3, control characters in keys are written as character references.</summary>
internal static class S3Xml
{
    private const int MaxDepth = 8, MaxAttributes = 16;

    // A parsed document needs about 100 bytes per node. This limit allows 10,000 parts with all their fields.
    private const int MaxNodes = 150_000;

    // XmlReader buffers all attributes of an element before it reports the first.
    private const int MaxBytesBetweenTags = 64 << 10;

    // botocore times out after a minute without data.
    private static readonly TimeSpan KeepAlivePeriod = TimeSpan.FromSeconds(10);
    private static readonly byte[] Declaration = [.. "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n"u8];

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

    /// <summary>Creates an element with a single value, or returns null if the value is null.</summary>
    public static XElement? Field(string name, object? value) => value switch
    {
        null => null,
        DateTimeOffset time => Field(name, Format(time)),
        byte[] bytes => Field(name, Convert.ToBase64String(bytes)),
        _ => new XElement(Namespace + name, value),
    };

    public static string Format(DateTimeOffset time) => time.UtcDateTime.ToString("O", CultureInfo.InvariantCulture)[..23] + "Z";

    /// <summary>Creates an element with a time in whole seconds, as in Amazon's listings.</summary>
    public static XElement? Second(string name, DateTimeOffset time) =>
        Field(name, DateTimeOffset.FromUnixTimeSeconds(time.ToUnixTimeSeconds()));

    public static XElement User(string name, string user) => Element(name, Field("ID", user), Field("DisplayName", user));

    public static Task AnswerAsync(this S3Request request, string root, params object?[] content) =>
        request.AnswerAsync(Element(root, content));

    public static async Task AnswerAsync(this S3Request request, XElement root)
    {
        await request.WaitForCopiesAsync();
        await WriteAsync(request.Http, root);
    }

    /// <summary>
    /// Waits for a long operation. As on Amazon S3, the response starts early with 200 and is kept alive with whitespace. Its body may
    /// still be an error.
    /// </summary>
    public static async Task<T> KeepAliveAsync<T>(this S3Request request, Task<T> work, TimeProvider time)
    {
        while (true)
        {
            await ((Task)work.WaitAsync(KeepAlivePeriod, time)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (work.IsCompleted)
                return await work;

            bool isFirst = !request.Response.HasStarted;
            if (isFirst)
                (request.Response.ContentType, request.Http.Items[Declaration]) = ("application/xml", true);
            await request.Response.BodyWriter.WriteAsync(isFirst ? Declaration : " "u8.ToArray(), CancellationToken.None);
        }
    }

    /// <summary>Whether the response begins before the operation has ended, so that its status says nothing.</summary>
    public static bool StartsEarly(HttpContext http) => http.Items.ContainsKey(Declaration);

    public static bool IsKeptAlive(HttpContext http) => http.Response.HasStarted && StartsEarly(http);

    public static Task WriteErrorAsync(HttpContext http, S3Exception error) => WriteAsync(http, new XElement(
        "Error",
        new XElement("Code", error.Code),
        new XElement("Message", error.Message.Visible()),
        error.Details.Select(static detail => new XElement(detail.Name, detail.Value)),
        new XElement("Resource", http.Request.Path.ToUriComponent()),
        new XElement("RequestId", http.TraceIdentifier),
        new XElement("HostId", http.TraceIdentifier)));

    public static async Task WriteAsync(HttpContext http, XElement root)
    {
        using MemoryStream document = new();
        document.Write(http.Response.HasStarted ? [] : Declaration);
        using (var writer = XmlWriter.Create(document, Writing))
            root.WriteTo(writer);

        if (!http.Response.HasStarted)
            (http.Response.ContentType, http.Response.ContentLength) = ("application/xml", document.Length);
        await http.Response.Body.WriteAsync(document.GetBuffer().AsMemory(0, (int)document.Length));
    }

    /// <summary>Parses a document, and rejects it unless it has this shape.</summary>
    public static XElement Parse(byte[] document, XmlShape root)
    {
        try
        {
            RequireSmallTree(document);
            using var reader = XmlReader.Create(new MemoryStream(document), Reading);
            var element = XElement.Load(reader);
            if (element.Name.LocalName != root.Name)
                throw new XmlException($"Its root is {element.Name.LocalName}.");
            root.Require(element);
            return element;
        }
        catch (XmlException exception)
        {
            throw S3Exception.MalformedXml($"The body is not a valid {root.Name} document. {exception.Message}");
        }
    }

    // Match local names only, because some clients omit the XML namespace.
    public static IEnumerable<XElement> Children(this XElement? parent, string name) =>
        parent?.Elements().Where(child => child.Name.LocalName == name) ?? [];

    public static XElement? Child(this XElement? parent, string name) => parent.Children(name).FirstOrDefault();

    public static string? Text(this XElement? parent, string name) => parent.Child(name)?.Value;

    public static int? Number(this XElement? parent, string name) =>
        (int?)S3Request.ParseNumber(name, parent.Text(name), int.MinValue, int.MaxValue);

    public static bool? Flag(this XElement? parent, string name) => parent.Text(name) is not { } text ? null
        : bool.TryParse(text, out bool flag) ? flag : throw S3Exception.MalformedXml($"{name} must be true or false.");

    public static DateTimeOffset? Time(this XElement? parent, string name) => parent.Text(name) is not { } text ? null
        : TimeText.Parse(text) ?? throw S3Exception.MalformedXml($"Invalid {name} '{text}': expected a time such as 2030-01-31T00:00:00Z.");

    /// <summary>
    /// Rejects large trees. Building a deep tree takes quadratic time, and a wide tree needs much more memory than its XML.
    /// </summary>
    private static void RequireSmallTree(byte[] document)
    {
        foreach (Range range in new ReadOnlySpan<byte>(document).Split((byte)'<'))
        {
            if (document.AsSpan(range).Length > MaxBytesBetweenTags)
                throw new XmlException($"A tag or a value has more than {MaxBytesBetweenTags} bytes.");
        }

        using var scan = XmlReader.Create(new MemoryStream(document), Reading);
        for (int nodes = 0; scan.Read();)
        {
            nodes += scan.NodeType is XmlNodeType.EndElement or XmlNodeType.Text or XmlNodeType.Whitespace ? 0 : 1 + scan.AttributeCount;
            if (scan.Depth > MaxDepth || scan.AttributeCount > MaxAttributes || nodes > MaxNodes)
                throw new XmlException("It is nested too deeply, or has too many elements or attributes.");
        }
    }
}
