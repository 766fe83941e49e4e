using System.Text.Json;
using Walrus.Cli.Output;
using Walrus.Client.S3;
using Walrus.Client.Text;

namespace Walrus.Cli.S3;

/// <summary>Formats the output of <c>walrus s3 status</c> and <c>walrus s3 bucket list</c>.</summary>
internal static class StatusReports
{
    public static Report ListBuckets(S3BucketBody[] buckets)
    {
        TextTable table = new(
            "NAME", "OWNER", "ACCESS", "BLOBS", "WAITING FILES", "COST PER EPOCH", "ENCODING", "OBJECTS", "OLD VERSIONS", "OPEN UPLOADS",
            "CHARGED");
        foreach (S3BucketBody bucket in buckets)
        {
            string cost = HumanText.Wal(bucket.CostPerEpoch);
            table.Add(
                bucket.Name, bucket.Owner, bucket.DescribeAccess(), $"{bucket.Blobs}", $"{bucket.WaitingFiles}", cost,
                bucket.Space is { ConvertingBytes: > 0 } space ? $"{bucket.Encoding} ({PercentDone(space)} %)" : bucket.Encoding ?? "full",
                Count(bucket.Size?.Objects, bucket.Size?.Bytes), Count(bucket.Size?.OldVersions, bucket.Size?.OldBytes),
                Count(bucket.OpenUploads, bucket.UploadBytes), Size(bucket.Space?.ChargedBytes));
        }

        return new Report(table.WriteTo, json => JsonSerializer.Serialize(json, buckets, S3Json.Default.S3BucketBodyArray));
    }

    public static Report Summarize(S3StatusBody status)
    {
        FieldReport text = new FieldReport()
            .Add("key", $"{status.Key.AccessKey} of {status.Key.User}: {status.Key.Rights()}")
            .Add("buckets", status.Buckets.LongLength);
        if (status.Room is { } room)
            AddSizes(text, status, room);
        text.Add("waiting files", status.Buckets.Sum(static bucket => bucket.WaitingFiles))
            .Add("account", status.Account)
            .Add("balance", HumanText.Wal(status.Balance))
            .Add("cost per epoch", HumanText.Wal(status.CostPerEpoch))
            .Add("epochs covered", status.EpochsCovered is { } epochs ? $"{epochs}" : null)
            .Add("last snapshot", status.LastSnapshot is { } taken ? HumanText.Time(taken) : "none yet");
        foreach (S3BucketBody bucket in status.Buckets.Where(static bucket => bucket.Undo is not null))
            text.Add($"undo {bucket.Name}", DescribeUndo(bucket));
        foreach (S3HoldBody hold in status.Holds ?? [])
        {
            string space = $"{Size(hold.Bytes)} held, {Size(hold.RetainedBytes)} freed at its end";
            text.Add($"hold {hold.Id}", $"{hold.Name}, until {HumanText.Time(hold.Ends)}: {space}");
        }

        if (status.ReplacedUntil is { } until)
            text.Add($"hold {S3HoldBody.Replaced}", $"the blobs of a database that was replaced or lost, until {HumanText.Time(until)}");
        foreach (S3WebhookBody webhook in status.Webhooks ?? [])
            text.Add($"webhook {webhook.Name}", webhook.DescribeBacklog() + DescribeGaps(webhook) + DescribeError(webhook));
        return new Report(text.WriteText, json => JsonSerializer.Serialize(json, status, S3Json.Default.S3StatusBody));
    }

    private static void AddSizes(FieldReport text, S3StatusBody status, S3RoomBody room)
    {
        text.Add("objects", Count(Sum(static bucket => bucket.Size?.Objects), Sum(static bucket => bucket.Size?.Bytes)))
            .Add("old versions", Count(Sum(static bucket => bucket.Size?.OldVersions), Sum(static bucket => bucket.Size?.OldBytes)))
            .Add("open uploads", Count(Sum(static bucket => bucket.OpenUploads), Sum(static bucket => bucket.UploadBytes)))
            .Add("in full blobs", Size(Sum(static bucket => bucket.Space?.FullBytes)))
            .Add("in balanced blobs", Size(Sum(static bucket => bucket.Space?.BalancedBytes)))
            .Add("in compact blobs", Size(Sum(static bucket => bucket.Space?.CompactBytes)))
            .Add("on disk", $"about {Size(status.DiskBytes)}")
            .Add("capacity charged", Size(Sum(static bucket => bucket.Space?.ChargedBytes)))
            .Add("about to be freed", Size(status.FreeingBytes));

        string balanced = room.BalancedBytes is { } fits ? $", or {Size(fits)} in balanced ones" : "";
        text.Add("capacity left", $"{Size(status.FreeBytes)} unsold, {Size(status.ReusableBytes)} reusable")
            .Add("room for about", $"{Size(room.FullBytes)} in full buckets{balanced}, or {Size(room.CompactBytes)} in compact ones");
        if (status.BalancedFallback is { } shortage)
            text.Add("fallback", $"balanced buckets get full blobs: {shortage}");
        if (status.Fallback is { } cause)
            text.Add("fallback", $"compact buckets get full blobs: {cause}");
        if (status.MovesPaused is { } pause)
            text.Add("paused", pause);
        foreach (S3BucketBody bucket in status.Buckets)
        {
            if (bucket.Space is { ConvertingBytes: > 0 and var left } space)
                text.Add($"converting {bucket.Name}", $"to {bucket.Encoding}: {PercentDone(space)} % done, {Size(left)} left");
        }

        long? Sum(Func<S3BucketBody, long?> value) => status.Buckets.Sum(value);
    }

    private static string DescribeUndo(S3BucketBody bucket) =>
        $"{HumanText.Duration(TimeSpan.FromSeconds(bucket.Undo!.Seconds))}, back to {bucket.Undo.DescribeReach()}: "
        + $"{Size(bucket.Size?.OldBytes)} in {HumanText.Count(bucket.Size?.OldVersions ?? 0, "old version")}";

    private static string DescribeGaps(S3WebhookBody webhook) =>
        (webhook.WasRestored ? "; events from before a restore may be missing" : "")
        + (webhook.NeverSent is [_, ..] types ? $"; never sent: {string.Join(", ", types)}" : "");

    private static string DescribeError(S3WebhookBody webhook) => webhook switch
    {
        { HasUrl: false } => "; --s3-webhooks has no URL for it",
        { IsFailing: true } => $"; failing: {webhook.LastError}",
        { LastErrorAt: { } time } => $"; last error at {HumanText.Time(time)}: {webhook.LastError}",
        _ => "",
    };

    private static int PercentDone(S3SpaceBody space) => (int)(100 - 100.0 * space.ConvertingBytes / space.SumBytes());

    private static string Count(long? items, long? bytes) => items is null or 0 ? $"{items}" : $"{items} ({Size(bytes)})";

    private static string Size(long? bytes) => bytes is { } known ? HumanText.Size(known) : "";
}
