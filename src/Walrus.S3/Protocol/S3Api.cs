using System.Diagnostics;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;
using Walrus.Client.Buffers;
using Walrus.Client.Reading;
using Walrus.Client.Watching;
using Walrus.Client.Writing;
using Walrus.Ledger.Errors;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Challenges;
using Walrus.Runtime.Http;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Placement;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.Replica;
using Walrus.S3.Access;
using Walrus.S3.Catalog;
using Walrus.S3.Maintenance;
using Walrus.S3.Maintenance.Snapshots;
using Walrus.S3.Model;
using Walrus.S3.Protocol.Admission;
using Walrus.S3.Protocol.Documents;
using Walrus.S3.Protocol.Endpoints;
using Walrus.S3.Protocol.Requests;
using Walrus.Storage.Spooling;

namespace Walrus.S3.Protocol;

/// <summary>
/// The S3 request pipeline, which parses, authenticates, authorizes and runs each request, and converts failures to S3 errors.
/// </summary>
internal sealed partial class S3Api(
    S3Setup setup, Authenticator authenticator, S3Routes routes, CatalogDatabase catalog, CatalogFence fence, S3Metrics metrics,
    RequestAccess access, RequestBudget budget, MinioProbes probes, MisplacedBuckets misplaced, RequestLog log, KeyMonitor keys,
    BucketMonitor buckets, DerivedRootKey root, NetworkClock clock, ILogger<S3Api> logger, ICommitLog commits)
{
    public async Task HandleAsync(HttpContext http)
    {
        long start = Stopwatch.GetTimestamp();

        // A trace may have many requests, so its id cannot serve as theirs.
        http.TraceIdentifier = ActivityTraceId.CreateRandom().ToHexString();
        Activity.Current?.SetTag("aws.request_id", http.TraceIdentifier);
        (string name, int status) = ("Unknown", 0);
        S3Request? request = null;
        S3Exception? refusal = null;
        var response = CountedResponse.Install(http);
        try
        {
            Identify(http);
            request = new S3Request(http, setup, clock.Calendar.GetUtcNow());
            if (!HttpMethods.IsOptions(http.Request.Method))
                http.Response.OnStarting(static state => CrossOrigin.AllowAsync((S3Request)state), request);
            if (MinioAdministration.IsCalledBy(request))
                throw MinioAdministration.Refuse(request);
            S3Operation operation = await probes.FindAsync(request) ?? routes.Find(request);
            name = operation.Name;
            NameSpan(name, request.BucketName);
            await RunAsync(request, operation);
            status = http.Response.StatusCode;
            if (request.Caller.Key is null && FindUnreadBody(http) is { } ignored && !budget.TryPayForRest(http))
                ignored.MaxRequestBodySize = 0;
        }
        catch (Exception ex) when (http.RequestAborted.IsCancellationRequested || ex is ConnectionResetException)
        {
            status = StatusCodes.Status499ClientClosedRequest;
            http.Abort();
        }
        catch (Exception exception)
        {
            refusal = Translate(exception);

            // This status remains if the client leaves before it has the refusal.
            status = StatusCodes.Status499ClientClosedRequest;
            status = await (request?.Caller.Key is null ? RefuseStrangerAsync(http, name, exception) : RefuseAsync(http, name, exception));
        }
        finally
        {
            Record(new RequestOutcome(http, request, name, status, refusal, Stopwatch.GetElapsedTime(start), response.Bytes));
        }
    }

    private void Record(RequestOutcome outcome)
    {
        metrics.CountRequest(outcome.Operation, outcome.Status, outcome.Duration);
        string? bucket = outcome.Request?.Found.Bucket?.Name;
        metrics.CountBytes(bucket is not null && buckets.HasMetrics(bucket) ? bucket : null, outcome.ReceivedBytes, outcome.SentBytes);
        if (outcome.Request is { Caller.Key: { } key } request)
            keys.RecordUse(key.AccessKey, request.Now);
        log.Add(outcome);
    }

    /// <summary>
    /// Runs all checks before reading the body, so that <c>Expect: 100-continue</c> avoids the transfer if the request is rejected.
    /// </summary>
    private async Task RunAsync(S3Request request, S3Operation operation)
    {
        if (operation.NeedsCatalog)
        {
            await fence.RequireCurrentAsync(request.Aborted);

            // The first check also loads the calendar's trusted time.
            request.Now = clock.Calendar.GetUtcNow();
            await misplaced.CheckAsync(request, operation);
        }
        else if (operation.Action is not null)
        {
            await root.ConsultAnyDatabaseAsync();
        }

        if (operation.Action is { } action)
            await AdmitAsync(request, operation, action);

        // Kestrel sends no 100 Continue for an empty body.
        if (request.Http.Features.Get<IHttpRequestBodyDetectionFeature>()?.CanHaveBody == false)
            CloseIfExpecting(request.Http);
        if (request.Http.Request.Method is not ("GET" or "HEAD" or "OPTIONS"))
            DelaySuccess(request);
        await operation.RunAsync(request);
        await request.WaitForCopiesAsync();
    }

    /// <summary>Keeps an operation that writes its own response from reporting success before the commit log has its changes.</summary>
    private void DelaySuccess(S3Request request)
    {
        request.Commits = commits;
        request.Response.OnStarting(() => request.Response.StatusCode >= StatusCodes.Status400BadRequest || S3Xml.StartsEarly(request.Http)
            ? Task.CompletedTask
            : request.WaitForCopiesAsync());
    }

    /// <summary>
    /// Authenticates and authorizes a request. A single query loads the key, bucket and object, because database latency may be high.
    /// </summary>
    private async Task AdmitAsync(S3Request request, S3Operation operation, S3Action action)
    {
        request.Action = action;
        Authenticator.Claim? claim = authenticator.ReadClaim(request);
        bool reads = action == S3Action.GetObject;
        if (request.BucketName is [not '_', ..] || claim?.KeyId != setup.RootKey.AccessKey)
            request.Found = await catalog.QueryAsync(db => db.LookUpAsync(claim?.KeyId ?? "", request.BucketName, request.Key, reads));

        SignatureChain? signatures = null;
        if (claim is not null)
            (request.Caller, signatures) = authenticator.Verify(request, claim, request.Found.Key);
        Bucket? bucket = action.NeedsBucket() ? RequestAccess.RequireBucket(request, action) : null;
        request.RequireExpectedOwner("x-amz-expected-bucket-owner", bucket);
        request.Tags = TagDocument.FromHeader(request.Header(TagDocument.Header));
        if (request.Version is not null && action == S3Action.PutObject && request.Version != ObjectTable.NullVersion)
            throw S3Exception.InvalidArgument("A store makes a new version, so it takes no versionId.");
        if (request.Version is { } version && action.ConcernsObject() && action != S3Action.PutObject)
            request.Found =
                request.Found with { Object = await catalog.QueryAsync(db => db.FindVersionAsync(bucket!, request.Key, version)) };

        request.Body = new RequestBody(request, signatures, setup.Gateway.Limits.UploadSilence, clock.Underlying);
        await access.DecideAsync(request, action, operation.Kind);
    }

    private static void NameSpan(string operation, string bucket)
    {
        if (Activity.Current is not { IsAllDataRequested: true } span)
            return;
        bool hasBucket = Bucket.IsValidName(bucket);
        span.SetTag("rpc.method", operation).SetTag("aws.s3.bucket", hasBucket ? bucket : null);
        Spans.NameRequest(hasBucket ? $"{operation} {bucket}" : operation);
    }

    private static void Identify(HttpContext http)
    {
        http.Response.Headers["x-amz-request-id"] = http.TraceIdentifier;
        http.Response.Headers["x-amz-id-2"] = "walrus";
        http.Response.Headers.Server = "Walrus.Cloud";
    }

    /// <summary>
    /// Closes the connection after a response that skips <c>100 Continue</c>. Older releases of boto3 and aws-cli would reuse its status
    /// for their next request and hang. After a rejection, the next request could also be mistaken for the unsent body.
    /// </summary>
    private static void CloseIfExpecting(HttpContext http)
    {
        if (http.Request.Headers.Expect.Count > 0)
            http.Response.Headers.Connection = "close";
    }

    /// <summary>Rejects an unauthenticated request, and charges for the rejection and for draining its body.</summary>
    private async Task<int> RefuseStrangerAsync(HttpContext http, string operation, Exception failure)
    {
        // Missing keys and failed conditions are normal responses for a public bucket.
        if (Translate(failure) is { Status: 400 or 403 or 503 } || RequestBudget.HasBody(http))
            await budget.PayForRefusalAsync(http);
        int status = await RefuseAsync(http, operation, failure);
        if (budget.TryPayForRest(http))
            return status;

        if (FindUnreadBody(http) is { } body)
            body.MaxRequestBodySize = 0;
        else
            http.Abort();
        return status;
    }

    /// <summary>
    /// Returns the size limit of an unread body. If it is set to zero, the web server closes the connection instead of draining the body.
    /// </summary>
    private static IHttpMaxRequestBodySizeFeature? FindUnreadBody(HttpContext http) =>
        http.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } body ? body : null;

    private async Task<int> RefuseAsync(HttpContext http, string operation, Exception failure)
    {
        S3Exception? error = Translate(failure);
        if (error is null || http.Response.HasStarted)
            LogFailure(operation, http.TraceIdentifier, failure);
        error ??= new S3Exception(500, "InternalError", "The request failed. The server's log has the cause under this request id.");
        if (S3Xml.IsKeptAlive(http))
        {
            await S3Xml.WriteErrorAsync(http, error);
            return error.Status;
        }

        if (http.Response.HasStarted)
        {
            // Aborting the connection is the only way to tell the client that the response is incomplete.
            http.Abort();
            return StatusCodes.Status500InternalServerError;
        }

        http.Response.Clear();
        http.Response.StatusCode = error.Status;
        Identify(http);
        foreach ((string header, string value) in error.Headers)
            http.Response.Headers[header] = value;
        if (error.Status == StatusCodes.Status503ServiceUnavailable)
            http.Response.Headers.RetryAfter = $"{(long)setup.Gateway.Limits.RetryAfter.TotalSeconds}";

        CloseIfExpecting(http);
        if (HttpMethods.IsGet(http.Request.Method) && http.Request.IsNavigation())
            await http.ErrorPageAsync(error.Status, error.Message, error.Code);
        else if (operation == AssumeRoleDocument.Action)
            await S3Xml.WriteAsync(http, AssumeRoleDocument.WriteError(error, http.TraceIdentifier));
        else if (!HttpMethods.IsHead(http.Request.Method))
            await S3Xml.WriteErrorAsync(http, error);
        return error.Status;
    }

    /// <summary>Translates exceptions from the lower layers, which are unaware of S3, into S3 errors.</summary>
    public static S3Exception? Translate(Exception failure) => failure switch
    {
        S3Exception error => error,
        BadHttpRequestException => new(400, "IncompleteBody", failure.Message),
        RefusalException { StatusCode: 451 } or LedgerRefusedException { Reason: Reason.EBlobDenied } =>
            S3Exception.AccessDenied("This object's blob is blocked."),
        RefusalException { StatusCode: 404 } =>
            S3Exception.ServiceUnavailable($"The network does not hold this object: {failure.Message}."),
        BlobUnavailableException => S3Exception.ServiceUnavailable($"Too few storage nodes respond. {failure.Message}"),
        SpoolFullException => S3Exception.SlowDown($"The server has no room for this upload: {failure.Message}."),
        InsufficientConfirmationsException upload when upload.Nodes.Any(DiskRelief.IsDiskFull) => S3Exception.SlowDown(
            "The disks of storage nodes are full. Delete objects, free some space, or add a disk with --disks. "
            + "`walrus status` shows which disks are full."),
        InsufficientConfirmationsException => S3Exception.SlowDown("Too few storage nodes have confirmed the upload."),
        RefusalException or MemoryBudgetException or ReadsPausedException or LedgerRefusedException or LedgerSilentException
            or LedgerBehindException => S3Exception.SlowDown($"{failure.Message.TrimEnd('.')}."),
        _ => LostActor.IsLost(failure) ? S3Exception.SlowDown("Part of the cluster is not responding.") : null,
    };

    [LoggerMessage(1, LogLevel.Error, "S3 {Operation} failed ({RequestId}).")]
    private partial void LogFailure(string operation, string requestId, Exception failure);
}
