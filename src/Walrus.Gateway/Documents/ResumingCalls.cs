using System.Collections.Immutable;
using Walrus.Runtime.Http.OpenApi;

namespace Walrus.Gateway.Documents;

/// <summary>Describes the operations for resumable uploads.</summary>
internal static class ResumingCalls
{
    private const string Path = "/v1/uploads/{upload}";

    /// <summary>The problem details that are returned for an invalid upload request.</summary>
    public static readonly Content Problem = new("application/problem+json", Schema.Of("Problem"));

    private static readonly Parameter Upload = Parameter.InPath(
        "upload", "The upload's id, from the Location header of the first response.", "0f3c9a5be2d14c7796a8b1d2e3f40516");
    private static readonly Answer Missing = new(404, "There is no such upload.", Content.Text, Content.Error);
    private static readonly Answer Away =
        new(503, "Another gateway has the upload, and does not respond (UPLOAD_UNAVAILABLE).", Content.Error);

    private static AnswerHeader Limit
    {
        get;
    } = new("Upload-Limit", "max-size: maximum total bytes; max-age: seconds until an idle upload expires.");

    /// <summary>The headers that report an upload's progress.</summary>
    public static ImmutableArray<AnswerHeader> Progress { get; } =
    [
        new("Upload-Offset", "Bytes received so far.", new("""{"type":"integer"}""")),
        new("Upload-Complete", "?1 once the blob is stored."),
        Limit,
    ];

    private static readonly Operation State = new("GET", Path, "getUpload", "Get an upload's offset")
    {
        Parameters = [Upload],
        Answers = [new(204, "See Upload-Offset.") { Headers = Progress }, Missing, Away],
    };

    public static ImmutableArray<Operation> All { get; } =
    [
        new("PATCH", Path, "appendToUpload", "Send the next part of an upload; the last one stores the blob")
        {
            Parameters =
            [
                Upload,
                Parameter.Header("Upload-Offset", "The part's offset: the bytes received so far.", "1048576").Required(),
                Parameter.Header("Upload-Complete", "?1 with the last part, otherwise ?0.", "?1").Required(),
            ],
            Body = [new("application/partial-upload", Schema.Bytes)],
            Answers = Answer.Join(StoringCalls.Refusals,
            [
                new(200, "Stored, or already certified.", Content.Json("BlobStoreResult")) { Headers = Progress },
                new(204, "The part was received; more are expected.") { Headers = Progress },
                new(
                    400,
                    "A header is missing or malformed (text), the length differs from the declared one (problem), or the ledger refused.",
                    Content.Text, Problem, Content.Error),
                Missing,
                new(409, "Wrong offset. Upload-Offset has the expected one.", Problem)
                {
                    Headers = [.. Progress.Where(static header => header != Limit)],
                },
                new(415, "The part has the wrong content type.", Content.Text),
                StoringCalls.Failed("BlobStoreResult"),
                new(504, "Too few nodes confirmed: send an empty last part to try again.", Content.Error),
            ]),
        },
        State,
        State.AsHead(State.Summary, "describeUpload"),
        new("DELETE", Path, "cancelUpload", "Cancel an upload")
        {
            Parameters = [Upload],
            Answers = [new(204, "The upload is cancelled."), Missing, Away],
        },
        new("OPTIONS", "/v1/blobs", "describeUploadLimits", "Get the upload limits")
        {
            Answers = [new(200, "See Upload-Limit.") { Headers = [Limit] }],
        },
    ];
}
