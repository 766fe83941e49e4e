using System.Net;
using System.Threading.RateLimiting;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Client.Text;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Time;
using Walrus.S3.Access;
using Walrus.S3.Protocol.Requests;

namespace Walrus.S3.Protocol;

/// <summary>
/// Tells the operator who did what. Refused keys always appear in the server's log, at a limited rate. With <c>--s3-request-log</c>, each
/// request also becomes a line of JSON in a file. Neither has a query or a header, because those contain signatures.
/// </summary>
internal sealed partial class RequestLog(S3Setup setup, NetworkClock clock, ILogger<RequestLog> logger) : IJob, IHostedService, IDisposable
{
    private const int RefusalsPerMinute = 10;

    // Strangers have their own limit, so that they cannot hide the refusal of a real key.
    private readonly FixedWindowRateLimiter _ofKnownKeys = CreateLimit(), _ofUnknownKeys = CreateLimit();
    private readonly RequestLogFile? _file = setup.Settings.RequestLog is { } path ? new(path, clock.Calendar) : null;

    public JobOptions Options { get; } = new("s3_request_log") { NeedsLedger = false, StartsAtOnce = true, MaxBackoffPeriods = 1 };

    public TimeSpan Period => TimeSpan.FromSeconds(1);

    public void Add(RequestOutcome outcome)
    {
        if (outcome.Request is not { } request)
        {
            IPAddress? address = setup.Gateway.Proxies.DescribeClient(outcome.Http).Address;
            _file?.Add(new RequestLine(outcome, clock.Calendar.GetUtcNow() - outcome.Duration, address, AccessKey: null).Format());
            return;
        }

        WarnOfRefusal(outcome, request);
        _file?.Add(new RequestLine(outcome, request.Now, request.From.Address, FindKey(request)).Format());
    }

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken) => StepResult.FailedIf(await AppendAsync());

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async Task StopAsync(CancellationToken cancellationToken)
    {
        if (await AppendAsync() is not null && _file!.CountUnwritten() is > 0 and var lost)
            LogLost(lost);
    }

    public void Dispose()
    {
        _ofKnownKeys.Dispose();
        _ofUnknownKeys.Dispose();
    }

    private static FixedWindowRateLimiter CreateLimit() =>
        new(new() { PermitLimit = RefusalsPerMinute, Window = TimeSpan.FromMinutes(1), AutoReplenishment = false });

    private bool IsKnown(S3Request request) => request.Caller.Key is not null || request.Session is not null
        || request.Found.Key is not null || request.ClaimedKey == setup.RootKey.AccessKey;

    /// <summary>Returns the request's access key. One that may be a secret in the wrong place is cut short.</summary>
    private string? FindKey(S3Request request)
    {
        if ((request.Caller.Key?.AccessKey ?? request.ClaimedKey) is not { } id)
            return null;
        return IsKnown(request) || S3Credentials.IsGenerated(id) || KeySession.IsId(id) ? id : $"{id[..Math.Min(4, id.Length / 3)]}…";
    }

    /// <summary>A bulk delete answers 200 although keys were refused, so the first of them stands for the request.</summary>
    private void WarnOfRefusal(RequestOutcome outcome, S3Request request)
    {
        Deletion? denied = request.Deletions?.Entries.FirstOrDefault(static entry => entry.Refusal is { Status: 403 });
        if ((denied?.Refusal ?? outcome.Error) is not { Status: 403 } refusal || FindKey(request) is not { } accessKey)
            return;
        (string? bucket, string? key) = outcome.Subject;
        if (MayLogRefusal(IsKnown(request) ? _ofKnownKeys : _ofUnknownKeys))
            LogRefusal(outcome.Operation, $"{bucket}/{denied?.Key ?? key}".Visible(), accessKey.Visible(), refusal.Message.Visible());
    }

    private static bool MayLogRefusal(FixedWindowRateLimiter limit)
    {
        limit.TryReplenish();
        using RateLimitLease lease = limit.AttemptAcquire();
        return lease.IsAcquired;
    }

    /// <summary>Writes the waiting lines. Returns the reason if that fails.</summary>
    private async Task<string?> AppendAsync()
    {
        try
        {
            if (await Task.Run(_file!.Append) is > 0 and var lost)
                LogLost(lost);
            return null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return $"--s3-request-log cannot be written: {exception.Message}";
        }
    }

    [LoggerMessage(1, LogLevel.Warning, "S3 refused {Operation} on '{Resource}' with the key {AccessKey}. {Reason}")]
    private partial void LogRefusal(string operation, string resource, string accessKey, string reason);

    [LoggerMessage(2, LogLevel.Warning, "--s3-request-log lacks {Count} requests, because the file could not be written in time.")]
    private partial void LogLost(long count);
}
