namespace Walrus.S3;

/// <summary>Thrown to end a request with an S3 error code. Throw it from the code that knows the cause.</summary>
internal sealed class S3Exception(int status, string code, string message) : Exception(message)
{
    public int Status => status;

    public string Code => code;

    /// <summary>Additional response headers.</summary>
    public (string Name, string Value)[] Headers { get; init; } = [];

    /// <summary>Elements of the error response in addition to its code and message.</summary>
    public (string Name, string? Value)[] Details { get; init; } = [];

    /// <summary>Whether a write was refused because the storage capacity is used up or the disks are full.</summary>
    public bool IsOutOfRoom { get; set; }

    /// <summary>Whether a compact or balanced blob was refused because too few nodes can store it.</summary>
    public bool LacksNodes { get; set; }

    public static S3Exception InvalidArgument(string message) => new(400, nameof(InvalidArgument), message);

    public static S3Exception InvalidValue(string name, string? value, string expected) =>
        new(400, nameof(InvalidArgument), $"Invalid value '{value}' for {name}: expected {expected}.")
        {
            Details = [("ArgumentName", name), ("ArgumentValue", value)],
        };

    public static S3Exception InvalidRequest(string message) => new(400, nameof(InvalidRequest), message);

    public static S3Exception MalformedXml(string message) => new(400, "MalformedXML", message);

    public static S3Exception AccessDenied(string message) => new(403, nameof(AccessDenied), message);

    public static S3Exception NoSuchBucket(string bucket, bool isFromHost = false)
    {
        string advice = isFromHost ? " Its name was read from the host name. If that is the endpoint, give it in --s3-url." : "";
        return OfBucket(404, nameof(NoSuchBucket), bucket, $"The bucket '{bucket}' does not exist.{advice}");
    }

    public static S3Exception OfBucket(int status, string code, string bucket, string message) =>
        new(status, code, message) { Details = [("BucketName", bucket)] };

    public static S3Exception NoSuchKey(string key) =>
        new(404, nameof(NoSuchKey), $"The key '{key}' does not exist.") { Details = [("Key", key)] };

    public static S3Exception NoSuchVersion(string key, string version) =>
        new(404, nameof(NoSuchVersion), $"The key '{key}' has no such version.") { Details = [("Key", key), ("VersionId", version)] };

    public static S3Exception NoSuchUpload(string upload) =>
        new(404, nameof(NoSuchUpload), "This key has no such upload. It may have been completed or aborted.")
        {
            Details = [("UploadId", upload)],
        };

    /// <summary>Creates a 412 error with Amazon's exact message, because fsspec's s3fs matches on it.</summary>
    public static S3Exception PreconditionFailed(string condition) =>
        new(412, nameof(PreconditionFailed), "At least one of the pre-conditions you specified did not hold")
        {
            Details = [("Condition", condition)],
        };

    public static S3Exception NotImplemented(string feature) =>
        new(501, nameof(NotImplemented), $"This server does not implement {feature}.");

    public static S3Exception QuotaExceeded(string message) => new(403, nameof(QuotaExceeded), message);

    /// <summary>Creates an error that every SDK retries.</summary>
    public static S3Exception SlowDown(string cause) => new(503, nameof(SlowDown), $"{cause} Please try again.");

    public static S3Exception ObjectChanged() => SlowDown("The object changed while this request was being authorized.");

    public static S3Exception ServiceUnavailable(string message) => new(503, nameof(ServiceUnavailable), message);
}
