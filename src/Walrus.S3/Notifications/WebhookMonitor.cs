using System.Diagnostics.Metrics;
using Walrus.Client.Health;
using Walrus.Client.S3;
using Walrus.Client.Watching;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Outlook;
using Walrus.S3.Catalog;
using Walrus.S3.Model;

namespace Walrus.S3.Notifications;

/// <summary>Reads the backlog and the last error of each webhook, for the status, <c>/health</c>, the outlook and the metrics.</summary>
internal sealed class WebhookMonitor : IJob, IOutlookSource
{
    // The outlook warns when a bucket has used this share of its backlog.
    private const double WarningShare = 0.05;

    private readonly S3Setup _setup;
    private readonly CatalogDatabase _catalog;
    private readonly WebhookClient _client;
    private readonly WebhookDriver _driver;
    private readonly HealthRegistry _health;
    private volatile S3WebhookBody[] _webhooks;

    public WebhookMonitor(
        S3Setup setup, CatalogDatabase catalog, WebhookClient client, WebhookDriver driver, HealthRegistry health, IMeterFactory meters)
    {
        (_setup, _catalog, _client, _driver, _health) = (setup, catalog, client, driver, health);
        _webhooks = Describe(backlogs: [], errors: []);
        Meter meter = meters.Create(WalrusTelemetry.Name);
        meter.CreateObservableGauge("walrus.s3.webhook.events", MeasureEvents, "{event}", "Events that a webhook has not received.");
        meter.CreateObservableGauge("walrus.s3.webhook.failing", MeasureFailures, unit: null, "1 while a webhook fails, otherwise 0.");
    }

    public JobOptions Options { get; } = new("s3_webhooks") { MaxBackoffPeriods = 1, IsReportedElsewhere = true };

    // A process without targets only needs to notice events that it cannot deliver.
    public TimeSpan Period => TimeSpan.FromSeconds(_client.Targets.Count > 0 ? 2 : 60);

    public bool IsOutage(Exception failure) => failure is S3Exception;

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        if (!_catalog.WasOpened)
            return StepResult.Done;

        S3WebhookBody[] webhooks = _webhooks = await _catalog.ReadAsync(db => ReadQueuesAsync(db, includes: static _ => true));
        foreach (S3WebhookBody webhook in webhooks.Where(static webhook => webhook.Waiting > 0))
            _driver.Wake(webhook.Name);
        _health.Report(Problems.S3WebhookFailing, webhooks.Select(DescribeFailure).FirstOrDefault(static reason => reason is not null));
        _health.Report(Problems.S3EventsUndelivered, webhooks.Select(DescribeLosses).FirstOrDefault(static reason => reason is not null));
        return StepResult.Done;
    }

    /// <summary>
    /// Describes every webhook that has a configured URL or recorded events. Counts events and notification rules only from the buckets for
    /// which <c>includes</c> returns true.
    /// </summary>
    public async Task<S3WebhookBody[]> ReadAsync(SqlSession db, Func<long, bool> includes)
    {
        IEnumerable<(string Target, string Type)> selected =
            from bucket in await db.ListBucketsAsync()
            where includes(bucket.Id)
            from rule in bucket.Settings.Notifications ?? []
            from type in rule.Filter.Types
            where EventNames.IsNeverSent(type)
            select (rule.Target, type);
        ILookup<string, string> neverSent = selected.Distinct().ToLookup(static pair => pair.Target, static pair => pair.Type);
        S3WebhookBody[] webhooks = await ReadQueuesAsync(db, includes);
        return Array.ConvertAll(webhooks, webhook => webhook with { NeverSent = [.. neverSent[webhook.Name]] });
    }

    public ValueTask<IReadOnlyList<OutlookEntry>> ReadOutlookAsync(CancellationToken cancellationToken) =>
        ValueTask.FromResult<IReadOnlyList<OutlookEntry>>(Array.ConvertAll(_webhooks, Forecast));

    private static string? DescribeFailure(S3WebhookBody webhook) => webhook switch
    {
        { HasUrl: false, Waiting: > 0 } => $"{webhook.Waiting} events wait for the webhook '{webhook.Name}', which has no URL. Add it to "
            + $"--s3-webhooks. Otherwise remove it from the buckets, and run 'walrus s3 webhook clear {webhook.Name} --waiting'.",
        { IsFailing: true } => $"The webhook '{webhook.Name}' fails, and {webhook.Waiting} events wait. {webhook.LastError}",
        _ => null,
    };

    private static string? DescribeLosses(S3WebhookBody webhook) => webhook switch
    {
        { Lost: > 0 } => $"{webhook.Lost} events for the webhook '{webhook.Name}' were lost to a full backlog or a restore. Compare "
            + $"the application with the bucket, and then run 'walrus s3 webhook clear {webhook.Name}'.",
        { SetAside: > 0, WasRestored: true } => $"The webhook '{webhook.Name}' has rejected {webhook.SetAside} events, and others may have "
            + $"been lost in a restore. Run 'walrus s3 webhook retry {webhook.Name}', and compare the application with the bucket.",
        { SetAside: > 0 } => $"The webhook '{webhook.Name}' has rejected {webhook.SetAside} events, which were set aside. "
            + $"'walrus s3 webhook retry {webhook.Name}' sends them again, and 'walrus s3 webhook clear {webhook.Name}' discards them.",
        { WasRestored: true } => $"Events for the webhook '{webhook.Name}' may have been lost in a restore. Compare the application with "
            + $"the bucket, and then run 'walrus s3 webhook clear {webhook.Name}'.",
        _ => null,
    };

    private static (string State, long Events)[] CountByState(S3WebhookBody webhook) =>
        [("waiting", webhook.Waiting), ("set_aside", webhook.SetAside), ("lost", webhook.Lost)];

    private async Task<S3WebhookBody[]> ReadQueuesAsync(SqlSession db, Func<long, bool> includes)
    {
        List<Backlog> backlogs = await db.ListBacklogsAsync();
        return Describe(backlogs.FindAll(backlog => includes(backlog.Bucket)), await db.ListWebhookErrorsAsync());
    }

    private S3WebhookBody[] Describe(List<Backlog> backlogs, List<WebhookError> errors)
    {
        ILookup<string, Backlog> byTarget = backlogs.ToLookup(static backlog => backlog.Target);
        IEnumerable<string> names = _client.Targets.Union(byTarget.Select(static group => group.Key));
        return [.. names.Order(StringComparer.Ordinal).Select(name => DescribeOne(name, [.. byTarget[name]]))];

        S3WebhookBody DescribeOne(string name, Backlog[] own)
        {
            WebhookError? error = errors.Find(known => known.Target == name);
            long waiting = own.Sum(static backlog => backlog.Waiting);
            return new S3WebhookBody(name, _client.Knows(name), waiting)
            {
                SetAside = own.Sum(static backlog => backlog.SetAside),
                Lost = own.Sum(static backlog => backlog.Lost),
                LargestBacklog = own.Select(static backlog => backlog.Waiting + backlog.SetAside).DefaultIfEmpty().Max(),
                IsFailing = waiting > 0 && error is { IsCurrent: true },
                LastError = error?.Cause,
                LastErrorAt = error?.Time,
                WasRestored = WebhookTable.RecordsRestore(errors, name),
            };
        }
    }

    private OutlookEntry Forecast(S3WebhookBody webhook)
    {
        long limit = _setup.Settings.Notifications.MaxBacklog;
        string error = webhook.IsFailing ? $" {webhook.LastError}" : "";
        string state = $"Events: {webhook.DescribeBacklog()}.{error}";
        return new OutlookEntry(OutlookKind.Webhook, webhook.Name, $"The backlog of the webhook {webhook.Name}", state)
        {
            IsAtRisk = webhook.LargestBacklog >= limit * WarningShare,
            Consequence = $"Once a bucket has {limit} undelivered events, its further events are lost.",
            Remedy = "Make the target accept events, or remove it from the buckets.",
        };
    }

    private IEnumerable<Measurement<long>> MeasureEvents() =>
        from webhook in _webhooks
        from count in CountByState(webhook)
        select new Measurement<long>(count.Events, new("target", webhook.Name), new("state", count.State));

    private IEnumerable<Measurement<int>> MeasureFailures() =>
        from webhook in _webhooks
        select new Measurement<int>(DescribeFailure(webhook) is null ? 0 : 1, new KeyValuePair<string, object?>("target", webhook.Name));
}
