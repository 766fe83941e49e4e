using Walrus.Client.S3;
using Walrus.S3.Access;
using Walrus.S3.Catalog;
using Walrus.S3.Model;

namespace Walrus.S3.Notifications;

/// <summary>A request to listen to one bucket, or to all buckets of the key's user if <c>Bucket</c> is null.</summary>
internal sealed record Subscription(S3KeyBody Key, Bucket? Bucket, EventFilter Filter)
{
    public FeedScope Scope { get; } =
        new(Bucket?.Id ?? FeedScope.AnyBucket, Bucket is null && !Key.IsRoot ? Key.User : FeedScope.AnyOwner);

    /// <summary>
    /// The caller and the policy condition values from the HTTP request that started this subscription. Every later access check reuses
    /// them.
    /// </summary>
    public AccessRequest Question { get; init; } = new(new Caller(Key), S3Action.ListAllMyBuckets, Bucket: null);

    /// <summary>Runs an access check, and returns the reason if access is denied.</summary>
    public Func<AccessRequest, ValueTask<string?>> FindRefusalAsync { get; init; } = static asked => new(AccessRules.FindRefusal(asked));

    /// <summary>
    /// Whether the client is <c>mc mirror</c>, which ignores version ids and deletes its copy of an object on any removal event.
    /// </summary>
    public bool IsMirror { get; init; }

    /// <summary>Returns the event to send to this client, or null if the client's filter excludes it.</summary>
    public ObjectEvent? Select(ObjectEvent change)
    {
        // A mirror receives events only for the current version of an object.
        if (IsMirror)
            change = change.Revealed ?? change;
        if ((IsMirror && change.IsNoncurrent) || !Filter.MatchesKey(change.Key))
            return null;
        if (Filter.MatchesType(change.Name))
            return change;

        string minioName = EventNames.InMinio(change.Name);
        return Filter.MatchesType(minioName) ? change with { Name = minioName } : null;
    }
}
