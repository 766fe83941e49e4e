using System.Buffers;
using System.Text.Json;
using System.Threading.RateLimiting;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Client.Text;
using Walrus.Grains.Jobs;
using Walrus.Grains.Time;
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

    /// <param name="error">The refusal, or null if the request succeeded or its client went away.</param>
    public void Add(S3Request request, string operation, int status, S3Exception? error, TimeSpan duration)
    {
        if (error is { Status: 403 } && FindKey(request) is { } key && MayLogRefusal(IsKnown(request) ? _ofKnownKeys : _ofUnknownKeys))
            LogRefusal(operation, $"{request.BucketName}/{request.Key}".Visible(), key.Visible(), error.Message.Visible());
        _file?.Add(Format(request, operation, status, error, duration));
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

    private bool IsKnown(S3Request request) =>
        request.Caller.Key is not null || request.Found.Key is not null || request.ClaimedKey == setup.RootKey.AccessKey;

    /// <summary>Returns the request's access key. One that may be a secret in the wrong place is cut short.</summary>
    private string? FindKey(S3Request request)
    {
        if ((request.Caller.Key?.AccessKey ?? request.ClaimedKey) is not { } id)
            return null;
        return IsKnown(request) || S3Credentials.IsGenerated(id) ? id : $"{id[..Math.Min(4, id.Length / 3)]}…";
    }

    private byte[] Format(S3Request request, string operation, int status, S3Exception? error, TimeSpan duration)
    {
        ArrayBufferWriter<byte> line = new(512);
        using (Utf8JsonWriter json = new(line))
        {
            json.WriteStartObject();
            json.WriteString("time", request.Now);
            Write("id", request.Http.TraceIdentifier);
            Write("address", request.From.Address?.ToString());
            Write("accessKey", FindKey(request));
            Write("keyName", request.Caller.Key?.Name);
            Write("operation", operation);
            Write("action", request.Action?.ToString());
            Write("bucket", request.BucketName);
            Write("key", request.Key);
            Write("version", request.Version);
            WriteDeletions(json, request.Deletions);
            json.WriteNumber("status", status);
            Write("error", error?.Code);
            Write("reason", error?.Message);
            json.WriteNumber("ms", (long)duration.TotalMilliseconds);
            json.WriteEndObject();

            void Write(string name, string? value)
            {
                if (!string.IsNullOrEmpty(value))
                    json.WriteString(name, value);
            }
        }

        line.Write("\n"u8);
        return line.WrittenSpan.ToArray();
    }

    private static void WriteDeletions(Utf8JsonWriter json, Deletions? deletions)
    {
        if (deletions is null)
            return;
        json.WriteStartArray("deletions");
        foreach (Deletion deletion in deletions.Entries)
        {
            json.WriteStartObject();
            json.WriteString("key", deletion.Key);
            if (deletion.Version is { } version)
                json.WriteString("version", version);
            if (deletion.Refusal is { } refusal)
                json.WriteString("reason", refusal.Message);
            json.WriteEndObject();
        }

        json.WriteEndArray();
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
