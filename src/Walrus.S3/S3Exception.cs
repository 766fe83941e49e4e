namespace Walrus.S3;

/// <summary>Ends a request with one of S3's error codes. Throw it where the reason is known.</summary>
internal sealed class S3Exception(int status, string code, string message) : Exception(message)
{
    public int Status => status;

    public string Code => code;

    /// <summary>Headers of the answer.</summary>
    public (string Name, string Value)[] Headers { get; init; } = [];

    public static S3Exception InvalidArgument(string message) => new(400, nameof(InvalidArgument), message);

    public static S3Exception InvalidValue(string name, string? value, string expected) =>
        InvalidArgument($"Invalid value '{value}' for {name}: expected {expected}.");

    public static S3Exception InvalidRequest(string message) => new(400, nameof(InvalidRequest), message);

    public static S3Exception MalformedXml(string message) => new(400, "MalformedXML", message);

    public static S3Exception AccessDenied(string message) => new(403, nameof(AccessDenied), message);

    public static S3Exception NoSuchBucket(string bucket) => new(404, nameof(NoSuchBucket), $"The bucket '{bucket}' does not exist.");

    public static S3Exception NoSuchKey(string key) => new(404, nameof(NoSuchKey), $"The key '{key}' does not exist.");

    public static S3Exception NoSuchVersion(string key) => new(404, nameof(NoSuchVersion), $"The key '{key}' has no such version.");

    public static S3Exception PreconditionFailed(string condition) =>
        new(412, nameof(PreconditionFailed), $"The condition {condition} does not hold.");

    public static S3Exception NotImplemented(string feature) =>
        new(501, nameof(NotImplemented), $"This server does not implement {feature}.");

    public static S3Exception QuotaExceeded(string message) => new(403, nameof(QuotaExceeded), message);

    /// <summary>Every SDK repeats the request.</summary>
    public static S3Exception SlowDown(string cause) => new(503, nameof(SlowDown), $"{cause} Please try again.");

    public static S3Exception ServiceUnavailable(string message) => new(503, nameof(ServiceUnavailable), message);
}
