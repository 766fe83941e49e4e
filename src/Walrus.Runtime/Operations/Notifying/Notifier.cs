using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Client.Health;
using Walrus.Client.Json;
using Walrus.Client.Text;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Time;

namespace Walrus.Runtime.Operations.Notifying;

/// <summary>
/// Tells the receiver of <c>--notify-url</c> when an incident of the cluster begins or ends. It needs no database. Every process with
/// the URL asks the others for their incidents and their books. The oldest gateway that responds sends, and the others copy its book, so
/// that they can take over.
/// </summary>
/// <remarks>
/// A grain or S3's webhook queue would depend on the database, whose outage is one of the incidents. If each process sent its own messages,
/// every gateway would report one dead node. A sender that stops within five seconds of a message may have it repeated by the next. If only
/// the sender cannot reach the receiver, no other gateway steps in, and the status says that messages fail.
/// </remarks>
internal sealed partial class Notifier(
    NotifySettings settings, NoticeTimes times, NoticeBook book, NoticeFile file, MessageSender sender, NetworkSurvey survey,
    ProcessIdentity identity, NetworkClock clock, RestoreHold restore, IHostApplicationLifetime lifetime, ILogger<Notifier> logger) : IJob
{
    private const int MaxDoublings = 4;

    // Slack takes one message a second.
    private static readonly TimeSpan Pace = TimeSpan.FromSeconds(1), MaxRetryAfter = TimeSpan.FromMinutes(15);

    private readonly long _created = clock.Underlying.GetTimestamp();
    private readonly long _startedMs = clock.Underlying.GetUtcNow().ToUnixTimeMilliseconds();
    private readonly RejectedMessages _rejected = new(times.Aside);
    private NoticeRules? _rules;
    private TimeSpan _sendsAt;
    private string? _failure;
    private int _failures, _dropped;
    private bool _isLoaded, _isNew;

    public JobOptions Options { get; } = new("notify") { Problem = Problems.NotifyFailing, MaxBackoffPeriods = 1 };

    public TimeSpan Period => times.Period;

    public string? Progress => book.CountUnsent() is > 0 and var unsent ? $"{HumanText.Count(unsent, "message")} to send" : null;

    private TimeSpan Now => clock.Underlying.GetElapsedTime(_created);

    public static void Register(IServiceCollection services, Func<IServiceProvider, NotifySettings> settings)
    {
        services.AddSingleton(settings).AddSingleton(new NoticeTimes());
        services.AddSingleton<NoticeBook>().AddSingleton<NoticeFile>().AddSingleton<MessageSender>().AddJob<Notifier>();
        services.AddSingleton(static provider => new NoticeReport(() => provider.GetRequiredService<Notifier>().Describe()));
    }

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        if (restore.MayBeDrill)
            return StepResult.FailedIf(RestoreHold.ExplainDrill("The messages for --notify-url"));
        Load();
        ProcessStatusBody[] processes = await survey.ListReportsAsync();
        book.Merge(processes.SelectMany(static process => process.Notices?.Notices ?? []));
        if (!IsSender(processes))
            (_rules, _failure, _failures) = (null, null, 0);
        else if (!lifetime.ApplicationStopping.IsCancellationRequested)
            Look(new ClusterIncidents(processes, settings.IsCluster));
        _isNew = false;
        await file.SaveAsync(Describe());

        bool hasSent = _rules is not null && await SendIfDueAsync(cancellationToken);
        return hasSent && book.CountUnsent() > 0 ? StepResult.DueIn(Pace, clock.Underlying) : StepResult.FailedIf(_failure);
    }

    private NoticeBookBody Describe() => new(identity.Name, _startedMs, book.Notices);

    private void Load()
    {
        if (_isLoaded)
            return;
        NoticeBody[]? saved = file.Load();
        book.Merge(saved ?? []);
        (_isLoaded, _isNew) = (true, saved is null);
    }

    /// <summary>Prefers a gateway, which can link to the incidents. The oldest is chosen, so that a new one displaces nobody.</summary>
    private bool IsSender(ProcessStatusBody[] processes)
    {
        IEnumerable<NoticeBookBody> candidates = processes.Where(static process => process.Notices is not null)
            .OrderByDescending(static process => process.Roles.Contains("gateway"))
            .ThenBy(static process => process.Notices!.StartedMs)
            .ThenBy(static process => process.Notices!.Process, StringComparer.Ordinal)
            .Select(static process => process.Notices!);
        NoticeBookBody chosen = candidates.First();
        return chosen.Process == identity.Name && chosen.StartedMs == _startedMs;
    }

    private void Look(ClusterIncidents incidents)
    {
        // The previous sender may only have been slow to respond, so a new one does not send at once.
        if (_rules is null)
            (_rules, _sendsAt) = (new NoticeRules(book, times), Now + times.Settle);
        if (_isNew)
            _rules.SkipHistory(incidents, clock.GetUnixMilliseconds());
        _rules.Look(incidents, Now, clock.GetUnixMilliseconds());
        if (book.Dropped > _dropped)
            LogDropped(logger, book.Dropped - _dropped, NoticeBook.MaxClosed);
        _dropped = book.Dropped;
    }

    private async Task<bool> SendIfDueAsync(CancellationToken cancellationToken)
    {
        _rejected.Review(sender.Accepted, book.Notices, Now);
        NoticeBody[] next = book.ListNext(_rejected.IsAside);
        if (book.CountUnsent() == 0)
            (_failure, _failures) = (null, 0);
        if (next is [] || Now < _sendsAt)
            return false;

        Attempt attempt = await sender.SendAsync(next, cancellationToken);
        if (attempt.IsAccepted)
            (_failure, _failures) = (null, 0);
        else if (!TryGiveUp(next, attempt))
            return false;

        book.NoteSent(next);
        await file.SaveAsync(Describe());
        return attempt.IsAccepted;
    }

    /// <summary>Notes a failure, and returns whether the message is not to be sent again.</summary>
    private bool TryGiveUp(NoticeBody[] message, Attempt attempt)
    {
        _failure = $"The receiver of --notify-url does not accept messages. {attempt.Cause} They are kept, and sent later.";
        if (!attempt.RejectsEvent)
        {
            _sendsAt = Now + FindPause(attempt);
            _failures++;
            return false;
        }

        if (_rejected.TrySetAside(message, Now))
            return false;
        LogRejected(logger, message[0].First.Problem, attempt.Status);
        return true;
    }

    private TimeSpan FindPause(Attempt attempt)
    {
        TimeSpan backoff = times.Period * (1 << Math.Min(_failures, MaxDoublings));
        TimeSpan asked = attempt.RetryAfter > MaxRetryAfter ? MaxRetryAfter : attempt.RetryAfter ?? TimeSpan.Zero;
        return asked > backoff ? asked : backoff;
    }

    [LoggerMessage(1, LogLevel.Warning, "{Count} unsent messages were dropped. Only those of the last {Kept} ended incidents are kept.")]
    private static partial void LogDropped(ILogger logger, int count, int kept);

    [LoggerMessage(2, LogLevel.Warning, "A message about {Problem} was dropped, because the receiver rejects it with {Status}.")]
    private static partial void LogRejected(ILogger logger, string problem, int status);
}
