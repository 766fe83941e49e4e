using Walrus.Client.Json;
using Walrus.Client.Text;
using Walrus.Runtime.Operations.Outlook;
using Walrus.Runtime.Operations.Time;
using Walrus.S3.Catalog;

namespace Walrus.S3.Maintenance;

/// <summary>Saves the trusted time of the <see cref="Calendar"/>, and gives notice while the machine's clock differs from it.</summary>
internal sealed class CalendarMonitor(CatalogDatabase catalog, NetworkClock clock) : IOutlookSource
{
    // A server that is killed loses at most this much of a probation.
    private static readonly TimeSpan SavePeriod = TimeSpan.FromMinutes(10);

    private long? _savedAt;

    private Calendar Calendar => clock.Calendar;

    public Task SaveIfDueAsync(CancellationToken cancellationToken) =>
        _savedAt is { } last && Calendar.GetElapsedTime(last) < SavePeriod ? Task.CompletedTask : SaveAsync(cancellationToken);

    /// <summary>Saves the trusted time, after taking up what the other processes of a cluster have saved.</summary>
    public async Task SaveAsync(CancellationToken cancellationToken)
    {
        if (!Calendar.IsResumed)
            return;
        await catalog.WriteAsync(
            async db =>
            {
                Calendar.Resume(await db.ReadCalendarAsync());
                db.SaveCalendar(Calendar.State);
            },
            cancellationToken);
        _savedAt = Calendar.GetTimestamp();
    }

    /// <summary>Accepts a clock that is behind the trusted time. One that is ahead would end locks, so it must wait.</summary>
    public Task AcceptClockAsync(CancellationToken cancellationToken) => catalog.WriteAsync(
        async db =>
        {
            if (Calendar.TrustsAtOnce)
                return;
            Calendar.Resume(await db.ReadCalendarAsync());
            if (Calendar.Doubt > TimeSpan.Zero)
                throw new S3Exception(409, "ClockIsAhead", $"{DescribeDoubt(Calendar.Doubt)} {DescribeProbation()}");

            Calendar.SetBack();
            db.SaveCalendar(Calendar.State);
            db.SaveCalendarWithNames(Calendar.State);
        },
        cancellationToken);

    public ValueTask<IReadOnlyList<OutlookEntry>> ReadOutlookAsync(CancellationToken cancellationToken)
    {
        TimeSpan doubt = Calendar.Doubt;
        bool isInDoubt = Calendar.IsResumed && doubt.Duration() > GuardedClock.Tolerance;
        return ValueTask.FromResult<IReadOnlyList<OutlookEntry>>(isInDoubt ? [Describe(doubt)] : []);
    }

    private static string DescribeDoubt(TimeSpan doubt) =>
        $"The machine's clock is {ClockWatch.Describe(doubt)} the last time that S3 trusted.";

    private string DescribeProbation()
    {
        TimeSpan left = Calendar.Probation - (Calendar.State.Leaps.LastOrDefault()?.Held ?? TimeSpan.Zero);
        string wait = HumanText.Duration(TimeSpan.FromMinutes(Math.Max(Math.Ceiling(left.TotalMinutes), 1)));
        return $"No lock ends and nothing expires by the new time until the server has run with it for another {wait}.";
    }

    // This never affects health, because the server may simply have been switched off.
    private OutlookEntry Describe(TimeSpan doubt) => new(OutlookKind.Setting, OutlookBody.Clock, "The time of day", DescribeDoubt(doubt))
    {
        IsAtRisk = true,
        IsForOperator = false,
        Consequence = doubt > TimeSpan.Zero ? DescribeProbation() : "New objects get the trusted time as their date.",
        Remedy = doubt > TimeSpan.Zero
            ? "If the server was switched off, do nothing. Otherwise, correct the clock."
            : "Correct the clock. If it is right, run `walrus s3 accept-clock`.",
    };
}
