using Walrus.Client.S3;

namespace Walrus.Network.Support.S3;

/// <summary>Takes the steps of <c>walrus s3 rewind</c>.</summary>
internal static class Rewinds
{
    public static S3Client CreateClient(this TestBucket bucket) => new(
        bucket.Network.S3.CreateHandler(), new Uri(bucket.Network.S3.Url), bucket.Key!.AccessKey, bucket.Key.SecretKey,
        TimeProvider.System);

    /// <summary>Returns a time on the server's clock that is after every earlier change, and before every later one.</summary>
    public static async Task<DateTimeOffset> MarkAsync(this S3Client s3, string bucket)
    {
        DateTimeOffset moment = await ReadClockAsync();
        await Until("the server's clock has moved", async () => await ReadClockAsync() > moment.AddMilliseconds(1));
        return moment.AddMilliseconds(1);

        async Task<DateTimeOffset> ReadClockAsync() => (await s3.BeginRewindAsync(bucket, new(Ago: TimeSpan.Zero), default)).Began;
    }

    public static async Task<S3RewindBody> PlanAsync(this S3Client s3, string bucket, DateTimeOffset to, string prefix = "")
    {
        S3RewindBody plan = await s3.BeginRewindAsync(bucket, new(prefix, to), default);
        while (!plan.IsComplete)
            plan = await s3.CountRewindAsync(bucket, plan, default);
        return plan;
    }

    /// <summary>Applies a plan, or the rest of a rewind.</summary>
    public static async Task<S3RewindBody> FinishAsync(this S3Client s3, string bucket, S3RewindBody rewind)
    {
        do
            rewind = await s3.ApplyRewindAsync(bucket, rewind, default);
        while (!rewind.IsComplete);
        return rewind;
    }

    public static async Task<S3RewindBody> RewindAsync(this S3Client s3, string bucket, DateTimeOffset to, string prefix = "") =>
        await s3.FinishAsync(bucket, await s3.PlanAsync(bucket, to, prefix));
}
