using System.Diagnostics;
using System.Diagnostics.Metrics;
using Walrus.Client.Watching;

namespace Walrus.S3;

/// <summary>The instruments of the S3 interface. docs/reference/metrics.md describes them.</summary>
internal sealed class S3Metrics
{
    private readonly Counter<long> _requests, _received, _sent, _tasks, _webhookRequests;
    private readonly Histogram<double> _duration;
    private readonly Gauge<double> _fundedEpochs, _fundedTime, _unsavedTime;
    private readonly Gauge<long> _waitingFiles;

    public S3Metrics(IMeterFactory meters)
    {
        Meter meter = meters.Create(WalrusTelemetry.Name);
        _requests = meter.CreateCounter<long>("walrus.s3.requests", "{request}", "S3 requests, by operation and status.");
        _duration = meters.CreateDuration("walrus.s3.requests.duration", "Duration of S3 requests, by operation.");
        _received = meter.CreateCounter<long>("walrus.s3.received", "By", "Bytes in the bodies of S3 requests, by bucket.");
        _sent = meter.CreateCounter<long>("walrus.s3.sent", "By", "Bytes in the bodies of S3 responses, by bucket.");
        _tasks = meter.CreateCounter<long>(
            "walrus.s3.chores", "{item}", "Files, blobs and snapshots that maintenance has handled, by chore and result.");
        _webhookRequests = meter.CreateCounter<long>("walrus.s3.webhook.requests", "{request}", "Requests to webhooks, by result.");
        _fundedEpochs = meter.CreateGauge<double>(
            "walrus.s3.funded.epochs", "{epoch}", "Epochs for which the S3 account can pay for its blobs.");
        _fundedTime = meter.CreateGauge<double>("walrus.s3.funded.time", "s", "How long the S3 account can pay for its blobs.");
        _unsavedTime = meter.CreateGauge<double>(
            "walrus.s3.unsaved.time", "s", "Age of the last snapshot of the names, or 0 if nothing has changed since.");
        _waitingFiles = meter.CreateGauge<long>("walrus.s3.waiting.files", "{file}", "Small files that only the database holds.");
    }

    public void CountRequest(string operation, int status, TimeSpan duration)
    {
        KeyValuePair<string, object?> name = new("operation", operation);
        _requests.Add(1, name, new("status", status));
        _duration.Record(duration.TotalSeconds, name);
    }

    /// <param name="bucket">The bucket, or null if there is none or the metrics must not name it.</param>
    public void CountBytes(string? bucket, long received, long sent)
    {
        TagList tags = bucket is null ? default : new() { { "bucket", bucket } };
        _received.Add(received, tags);
        _sent.Add(sent, tags);
    }

    public void CountTask(string task, string result, long items) => _tasks.Add(items, new("chore", task), new("result", result));

    public void CountWebhookRequest(string target, string result) => _webhookRequests.Add(1, new("target", target), new("result", result));

    public void RecordAccount(double fundedEpochs, TimeSpan epoch, TimeSpan unsaved, long waitingFiles)
    {
        _fundedEpochs.Record(fundedEpochs);
        _fundedTime.Record(fundedEpochs * epoch.TotalSeconds);
        _unsavedTime.Record(unsaved.TotalSeconds);
        _waitingFiles.Record(waitingFiles);
    }
}
