using Microsoft.Extensions.Logging;
using Walrus.Runtime.Operations.Time;
using Walrus.S3.Catalog;
using Walrus.S3.Maintenance;
using Walrus.S3.Model;
using Walrus.S3.Protocol.Requests;

namespace Walrus.S3.Protocol.Endpoints;

/// <summary>
/// The steps of a request that may lock a version in compliance mode. Such a lock cannot be taken back, so whatever can be foreseen is
/// refused before the commit. A later failure names the version. Its status is 403, because clients repeat a request after a 503, and each
/// attempt could add a version that nobody can delete.
/// </summary>
internal sealed partial class LockingWrites(
    CatalogDatabase catalog, VersionLocker locker, NetworkClock clock, ILogger<LockingWrites> logger)
{
    private const string NotEnforced = "LockNotEnforced";

    // The client does not repeat the request, so the server itself waits for a short outage to end.
    private static readonly TimeSpan[] Pauses = [TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(3), TimeSpan.FromSeconds(6)];

    /// <summary>Throws if the network could not enforce the lock that a version with these attributes would have.</summary>
    /// <param name="stored">The version's bytes, except those that this request has stored for the lock.</param>
    public Task RequirePossibleAsync(S3Request request, ObjectAttributes attributes, IEnumerable<Segment> stored) =>
        locker.RequirePossibleAsync(request.Bucket, request.Bucket.WithDefaults(attributes, request.Now), stored, request.Aborted);

    /// <summary>Commits a version. If the database fails during the commit, the version may exist.</summary>
    public async Task<ObjectSummary> CommitAsync(S3Request request, Func<SqlSession, Task<ObjectSummary>> write)
    {
        ObjectSummary? written = null;
        try
        {
            return await catalog.WriteAsync(async db => written = await write(db), request.Aborted);
        }
        catch (S3Exception ex) when (ex.Code == nameof(S3Exception.SlowDown) && written?.Attributes.CompliantUntil is not null)
        {
            throw Describe(written, "may be stored and locked, but the database has not confirmed that", "Look it up first.");
        }
    }

    /// <summary>Waits until the network enforces the lock of a committed version, if it has one.</summary>
    public Task<ObjectSummary> SecureAsync(S3Request request, ObjectSummary version) =>
        SecureAsync(request, version, "The server keeps trying, so do not store it again.");

    /// <summary>
    /// Keeps an SDK's second attempt from adding a version while the lock of its first is not enforced. An SDK repeats a request after a
    /// timeout, and after any error that follows the status 200 of a slow copy. The first attempt may also have stored nothing, so the
    /// key's current version can be that of another request.
    /// </summary>
    /// <param name="size">The size of the request's object, if that is known.</param>
    public async Task FinishEarlierAttemptAsync(S3Request request, ObjectAttributes attributes, long? size)
    {
        string[] fields = request.Header("amz-sdk-request")?.Split(';', StringSplitOptions.TrimEntries) ?? [];
        bool isRepeated = fields.Any(static field => field.StartsWith("attempt=", StringComparison.Ordinal) && field != "attempt=1");
        if (isRepeated && request.Bucket.WithDefaults(attributes, request.Now).CompliantUntil is not null
            && request.Found.Object?.Summary is { } current && (size ?? current.Size) == current.Size)
        {
            await SecureAsync(
                request, current,
                "This attempt has stored nothing. The version is from an earlier attempt or from another request, so compare it with "
                + "your object, and store that again if they differ.");
        }
    }

    private async Task<ObjectSummary> SecureAsync(S3Request request, ObjectSummary version, string advice)
    {
        for (int attempt = 0; ; attempt++)
        {
            try
            {
                return await locker.SecureAsync(version, request.Aborted);
            }
            catch (Exception exception) when (!request.Aborted.IsCancellationRequested)
            {
                S3Exception? cause = S3Api.Translate(exception);
                if (cause is null)
                    LogFailure(request.Http.TraceIdentifier, exception);
                if (cause is not { Status: 503, IsOutOfRoom: false } || attempt == Pauses.Length)
                    throw DescribePending(version, advice, cause);
            }

            await Task.Delay(Pauses[attempt], clock.Underlying, request.Aborted);
        }
    }

    private static S3Exception DescribePending(ObjectSummary version, string advice, S3Exception? cause) => Describe(
        version, "is stored and locked, but the network does not enforce the lock yet",
        $"{advice} {cause?.Message.Replace(" Please try again.", "", StringComparison.Ordinal) ?? "The server's log has the cause."}");

    private static S3Exception Describe(ObjectSummary version, string state, string advice) =>
        new(403, NotEnforced, $"Version {version.VersionName} {state}. {advice}")
        {
            Headers = [("x-amz-version-id", version.VersionName)],
            Details = [("Key", version.Key), ("VersionId", version.VersionName)],
        };

    [LoggerMessage(1, LogLevel.Error, "S3 has locked a version, but cannot make the network enforce that ({RequestId}).")]
    private partial void LogFailure(string requestId, Exception failure);
}
