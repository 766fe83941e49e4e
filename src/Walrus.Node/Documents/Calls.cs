using Walrus.Runtime.Http.OpenApi;

namespace Walrus.Node.Documents;

/// <summary>Shared building blocks for describing the operations of a storage node.</summary>
internal static class Calls
{
    private const string Envelope =
        """{"type":"object","required":["success"],"properties":{"success":"""
        + """{"type":"object","required":["code","data"],"properties":{"code":{"type":"integer"},"data":DATA}}}}""";

    // Any request can fail with these responses.
    private static readonly Answer[] Common =
    [
        new(400, "The path or query is malformed.", Content.Text),
        new(500, "Internal server error.", Content.Error),
        new(503, "The store, the ledger or a part of the node is temporarily unavailable.", Content.Error),
    ];

    public static Parameter Blob { get; } = Parameter.InPath(
        "blob_id", "Blob id: 43 characters of URL-safe base64.", "M4hsZGQ1oCktdzegB6HnI6Mi28S2nqOPHxK-W7_4BUk", Schema.Of("BlobId"));

    public static Parameter Axis { get; } = Parameter.InPath("sliver_type", "Which of a pair's two slivers.", "primary", Schema.Of("Axis"));

    public static Answer Blocked { get; } = new(451, "The blob is blocked (FORBIDDEN_BLOB).", Content.Error);

    public static Answer TooLarge { get; } = new(413, "The body is too large.", Content.Text);

    public static Answer TooManyBodies { get; } = new(429, "There is no memory for the body at the moment.", Content.Text);

    /// <summary>Describes a <c>GET</c> operation.</summary>
    public static Operation Get(string path, string id, string summary, Parameter[] parameters, params Answer[] own) =>
        Call("GET", path, id, summary, parameters, own);

    /// <summary>Describes a <c>GET</c> operation and its <c>HEAD</c> counterpart.</summary>
    public static Operation[] Read(string path, string id, string summary, Parameter[] parameters, params Answer[] own)
    {
        Operation read = Get(path, id, summary, parameters, own);
        return [read, read.AsHead("Get only the headers")];
    }

    /// <summary>Describes an operation with a BCS request body.</summary>
    public static Operation Send(string method, string path, string id, string summary, Parameter[] parameters, params Answer[] own) =>
        Call(method, path, id, summary, parameters, [.. own, TooLarge, TooManyBodies]) with { Body = [Content.Bytes] };

    /// <summary>Describes a successful response with a BCS body.</summary>
    public static Answer Bytes(string description) => new(200, description, Content.Bytes);

    /// <summary>Describes a JSON response in the success envelope (HTTP API 7).</summary>
    public static Answer Success(int status, string description, Schema data) =>
        new(status, description, Content.Json(new Schema(Envelope.Replace("DATA", data.Json, StringComparison.Ordinal))));

    /// <summary>Describes an error response.</summary>
    public static Answer Refused(int status, string description) =>
        new(status, description, status == 400 ? [Content.Text, Content.Error] : [Content.Error]);

    private static Operation Call(string method, string path, string id, string summary, Parameter[] parameters, Answer[] own) =>
        new(method, path, id, summary) { Parameters = [.. parameters], Answers = Answer.Join(Common, own) };
}
