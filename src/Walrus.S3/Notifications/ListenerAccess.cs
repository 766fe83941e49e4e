using Walrus.S3.Access;
using Walrus.S3.Model;

namespace Walrus.S3.Notifications;

internal enum Visibility { Nothing, CurrentObjects, AllVersions }

/// <summary>
/// Decides what an event listener may see. The listener sees only the object keys that it could get by listing the bucket with its prefix
/// filter. To see an object's metadata, the listener also needs permission to read that object.
/// </summary>
internal sealed class ListenerAccess(Subscription subscription, AccessKeys keys, TimeProvider time)
{
    private Caller Caller { get; set; } = subscription.Question.Caller;

    // A listener has no delimiter or max-keys parameter, so policy conditions see them as absent. Only ListingContext has a prefix, which
    // comes from the listener's filter.
    private AccessContext Context =>
        subscription.Question.Context.With("s3:prefix", null).With("s3:delimiter", null).With("s3:max-keys", null) with
        {
            Now = time.GetUtcNow(),
        };

    private AccessContext ListingContext => Context.With("s3:prefix", subscription.Filter.FindCommonPrefix());

    /// <summary>
    /// Returns the reason why the access key may not listen to a bucket, or null if listening is allowed. Pass a null bucket to check
    /// access to the whole server.
    /// </summary>
    public ValueTask<string?> FindRefusalAsync(Bucket? bucket)
    {
        S3Action action = bucket is null ? S3Action.ListAllMyBuckets : S3Action.ListBucket;
        return subscription.FindRefusalAsync(
            subscription.Question with { Caller = Caller, Action = action, Bucket = bucket, Context = ListingContext });
    }

    /// <summary>Loads the key as it is now, because its policy and its end can change. Returns false if it has been deleted.</summary>
    public async Task<bool> TryReloadKeyAsync(FeedPage page)
    {
        // Keys from the configuration have no creation time, and cannot change.
        if (subscription.Key.Created is not { } created)
            return true;

        // Compare creation times, because a new key may reuse a deleted key's id.
        if (await page.FindKeyAsync(subscription.Key.AccessKey) is not { } stored || stored.Created != created)
            return false;
        Caller = Caller with { Key = keys.Open(stored.Id, stored).Key };
        return true;
    }

    public async Task<Visibility> FindVisibilityAsync(Bucket bucket)
    {
        // A subscription to all buckets excludes the buckets of other users, even public ones. ListBuckets does the same.
        if ((subscription.Bucket is null && !Caller.Reaches(bucket)) || await FindRefusalAsync(bucket) is not null)
            return Visibility.Nothing;

        AccessRequest versions = new(Caller, S3Action.ListBucketVersions, bucket) { Context = ListingContext };
        return await subscription.FindRefusalAsync(versions) is null ? Visibility.AllVersions : Visibility.CurrentObjects;
    }

    /// <summary>
    /// Returns the event without the details that the access key may not see. Seeing the metadata requires permission to read the object.
    /// Only the root key and the bucket owner's keys see the writer's name and address.
    /// </summary>
    public async ValueTask<ObjectEvent> RedactAsync(ObjectEvent change, Bucket bucket)
    {
        if (change.Metadata is not null && !await MayReadAsync(change, bucket))
            change = change.WithoutMetadata();
        return subscription.Key.IsRoot || subscription.Key.User == change.Owner ? change : change with { User = "", Address = null };
    }

    private async ValueTask<bool> MayReadAsync(ObjectEvent change, Bucket bucket)
    {
        AccessRequest read = new(Caller, S3Action.GetObject, bucket) { Context = Context };
        return await subscription.FindRefusalAsync(read.About(change.Key, versionId: null, change.Access)) is null;
    }
}
