using Walrus.S3.Model;

namespace Walrus.S3.Access;

/// <summary>
/// An access check that <see cref="AccessRules"/> has allowed. <c>Extras</c> are the optional actions that are also allowed.
/// </summary>
internal sealed record Permit(AccessRequest Question, S3Action[] Extras)
{
    private readonly bool _dependsOnObject = AccessRules.DependsOnObject(Question);

    public AccessContext Context => Question.Context;

    public bool BypassesGovernance => Allows(S3Action.BypassGovernanceRetention);

    /// <exception cref="S3Exception">The request, or an action that it implies, is denied.</exception>
    public static Permit Require(AccessRequest question, IEnumerable<AccessRequest> implied, IEnumerable<S3Action> optional)
    {
        // A caller who may list the bucket may also learn that a key does not exist.
        bool readsNothing = question is { Object: null, Action: S3Action.GetObject or S3Action.GetObjectVersion };
        if (readsNothing && AccessRules.Allows(AsListing(question)))
            return new Permit(question, Extras: []);

        if (implied.Prepend(question).Select(AccessRules.FindRefusal).FirstOrDefault(static refusal => refusal is not null) is { } reason)
            throw S3Exception.AccessDenied(reason);
        if (AccessRules.IsReservedForOwner(question))
            throw new S3Exception(405, "MethodNotAllowed", "Only the bucket's owner may read or change its policy.");
        return Of(question, optional);
    }

    /// <summary>Creates the permit for a request that is already known to be allowed.</summary>
    public static Permit Of(AccessRequest question, IEnumerable<S3Action> optional) =>
        new(question, [.. optional.Where(action => AccessRules.Allows(question.For(action)))]);

    public bool Allows(S3Action optional) => Extras.Contains(optional);

    /// <summary>
    /// Throws if the version has changed since access was checked, so that the client retries. Called inside the transaction.
    /// </summary>
    public void RequireUnchanged(ObjectAttributes? now)
    {
        if (!_dependsOnObject || now is null)
            return;

        ObjectAttributes judged = Question.Object ?? ObjectAttributes.None;
        bool isSame = (now.Owner, now.LegalHold, now.Acl is null) == (judged.Owner, judged.LegalHold, judged.Acl is null)
            && now.Acl.AsSpan().SequenceEqual(judged.Acl) && now.Tags.AsSpan().SequenceEqual(judged.Tags);
        if (!isSame)
            throw S3Exception.ObjectChanged();
    }

    private static AccessRequest AsListing(AccessRequest read) =>
        read.For(S3Action.ListBucket) with { Context = read.Context.With("s3:prefix", read.Key) };
}
