namespace Walrus.Client.Http;

/// <summary>The error categories of the JSON envelope.</summary>
internal enum ErrorStatus
{
    /// <summary>400: the request can never succeed as it is.</summary>
    InvalidArgument,

    /// <summary>400: the request cannot succeed in the present state.</summary>
    FailedPrecondition,

    /// <summary>401: the request is not authenticated.</summary>
    Unauthenticated,

    /// <summary>402: the request needs a voucher. Only gateways of networks with paid reads return this.</summary>
    PaymentRequired,

    /// <summary>403: the caller is authenticated, but not authorized.</summary>
    PermissionDenied,

    /// <summary>403: the request exceeds a size limit of the service.</summary>
    SizeExceeded,

    /// <summary>404: the resource does not exist.</summary>
    NotFound,

    /// <summary>416: the requested range cannot be satisfied.</summary>
    RangeNotSatisfiable,

    /// <summary>429: there are too many requests.</summary>
    ResourceExhausted,

    /// <summary>451: the content is blocked.</summary>
    UnavailableForLegalReasons,

    /// <summary>500: a failure of the service itself.</summary>
    Internal,

    /// <summary>503: the service is unavailable.</summary>
    Unavailable,

    /// <summary>504: the operation timed out.</summary>
    DeadlineExceeded,
}

/// <summary>Maps each <see cref="ErrorStatus"/> to its wire name and HTTP status code.</summary>
internal static class ErrorStatusTable
{
    private static readonly (ErrorStatus Status, string Name, int Code)[] Rows =
    [
        (ErrorStatus.InvalidArgument, "INVALID_ARGUMENT", 400),
        (ErrorStatus.FailedPrecondition, "FAILED_PRECONDITION", 400),
        (ErrorStatus.Unauthenticated, "UNAUTHENTICATED", 401),
        (ErrorStatus.PaymentRequired, "PAYMENT_REQUIRED", 402),
        (ErrorStatus.PermissionDenied, "PERMISSION_DENIED", 403),
        (ErrorStatus.SizeExceeded, "SIZE_EXCEEDED", 403),
        (ErrorStatus.NotFound, "NOT_FOUND", 404),
        (ErrorStatus.RangeNotSatisfiable, "RANGE_NOT_SATISFIABLE", 416),
        (ErrorStatus.ResourceExhausted, "RESOURCE_EXHAUSTED", 429),
        (ErrorStatus.UnavailableForLegalReasons, "UNAVAILABLE_FOR_LEGAL_REASONS", 451),
        (ErrorStatus.Internal, "INTERNAL", 500),
        (ErrorStatus.Unavailable, "UNAVAILABLE", 503),
        (ErrorStatus.DeadlineExceeded, "DEADLINE_EXCEEDED", 504),
    ];

    /// <summary>The HTTP status code that goes with <paramref name="status"/>.</summary>
    public static int HttpCode(this ErrorStatus status) => Rows[(int)status].Code;

    /// <summary>The name in JSON, such as <c>NOT_FOUND</c>.</summary>
    public static string WireName(this ErrorStatus status) => Rows[(int)status].Name;

    /// <summary>Parses the JSON name of a status.</summary>
    public static bool TryParse(string? name, out ErrorStatus status)
    {
        int row = Array.FindIndex(Rows, r => r.Name == name);
        status = row < 0 ? default : Rows[row].Status;
        return row >= 0;
    }
}
