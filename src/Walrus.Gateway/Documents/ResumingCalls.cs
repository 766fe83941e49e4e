using System.Collections.Immutable;
using Walrus.OpenApi;

namespace Walrus.Gateway.Documents;

/// <summary>Uploads in parts, which can be resumed.</summary>
internal static class ResumingCalls
{
    private const string Path = "/v1/uploads/{upload}";

    /// <summary>Says what does not fit in an upload.</summary>
    public static readonly Content Problem = new("application/problem+json", Schema.Of("Problem"));

    private static readonly Parameter Upload = Parameter.InPath(
        "upload", "Name of the upload, from the Location of the answer that began it.", "0f3c9a5be2d14c7796a8b1d2e3f40516");
    private static readonly Answer Missing = new(404, "There is no such upload.", Content.Text, Content.Error);
    private static readonly Answer Away =
        new(503, "Another gateway has the upload, and does not answer (UPLOAD_UNAVAILABLE).", Content.Error);

    private static AnswerHeader Limit
    {
        get;
    } = new("Upload-Limit", "max-size: bytes of the whole; max-age: seconds that the upload waits for its client.");

    /// <summary>How far an upload is.</summary>
    public static ImmutableArray<AnswerHeader> Progress { get; } =
    [
        new("Upload-Offset", "Bytes that are here.", new("""{"type":"integer"}""")),
        new("Upload-Complete", "?1 once the blob is stored."),
        Limit,
    ];

    private static readonly Operation State = new("GET", Path, "getUpload", "Ask how much of an upload is here")
    {
        Parameters = [Upload],
        Answers = [new(204, "Upload-Offset says it.") { Headers = Progress }, Missing, Away],
    };

    public static ImmutableArray<Operation> All { get; } =
    [
        new("PATCH", Path, "appendToUpload", "Send the next part of an upload; the last is answered like a store")
        {
            Parameters =
            [
                Upload,
                Parameter.Header("Upload-Offset", "Where the part begins: as many bytes as are here.", "1048576").Required(),
                Parameter.Header("Upload-Complete", "?1 with the last part, otherwise ?0.", "?1").Required(),
            ],
            Body = [new("application/partial-upload", Schema.Bytes)],
            Answers = Answer.Join(StoringCalls.Refusals,
            [
                new(200, "Stored, or certified before.", Content.Json("BlobStoreResult")) { Headers = Progress },
                new(204, "The part is here; more are to come.") { Headers = Progress },
                new(
                    400,
                    "A header is missing or malformed (text), the parts are not as long as was announced (problem), or the ledger refused.",
                    Content.Text, Problem, Content.Error),
                Missing,
                new(409, "The part begins elsewhere: Upload-Offset says where it has to.", Problem)
                {
                    Headers = [.. Progress.Where(static header => header != Limit)],
                },
                new(415, "The part has another content type.", Content.Text),
                StoringCalls.Failed("BlobStoreResult"),
                new(504, "Too few nodes confirmed: send an empty last part to try again.", Content.Error),
            ]),
        },
        State,
        State.AsHead(State.Summary, "describeUpload"),
        new("DELETE", Path, "cancelUpload", "Give an upload up")
        {
            Parameters = [Upload],
            Answers = [new(204, "It is gone."), Missing, Away],
        },
        new("OPTIONS", "/v1/blobs", "describeUploadLimits", "Ask how large an upload may be")
        {
            Answers = [new(200, "Upload-Limit says it.") { Headers = [Limit] }],
        },
    ];
}
