using Walrus.Runtime.Operations.Time;
using Walrus.S3.Access;
using Walrus.S3.Catalog;
using Walrus.S3.Maintenance;
using Walrus.S3.Protocol.Admission;
using Walrus.S3.Protocol.Documents;
using Walrus.S3.Protocol.Requests;

namespace Walrus.S3.Protocol.Endpoints;

/// <summary>
/// Serves STS's <c>AssumeRole</c>. Its signature covers the body without announcing a hash, so it is verified after the body has been read.
/// </summary>
internal sealed class SessionEndpoint(
    S3Setup setup, CatalogDatabase catalog, Authenticator authenticator, SessionTokens tokens, RequestBudget budget, UpgradeGate upgrade,
    NetworkClock clock)
{
    // This fits the largest policy and role with every byte escaped.
    private const int MaxBodyBytes = 16 << 10;

    // A process that joins the cluster counts as old for a moment, which must not interrupt the sign-in of players.
    private volatile bool _wasUpgraded;

    public async Task AssumeRoleAsync(S3Request request)
    {
        request.Body = new RequestBody(request, signatures: null, setup.Gateway.Limits.UploadSilence, clock.Underlying);
        await budget.ReadDocumentAsync(request, MaxBodyBytes);
        Dictionary<string, string> parameters = AssumeRoleDocument.ReadParameters(request);

        Authenticator.Claim claim = authenticator.ReadStsClaim(request);
        request.Found = await catalog.QueryAsync(db => db.LookUpAsync(claim.KeyId, bucket: "", key: ""));
        (request.Caller, _) = authenticator.Verify(request, claim, request.Found.Key);
        if (AccessRules.FindAssumeRoleRefusal(RequestAccess.AskForLater(request)) is { } refusal)
            throw S3Exception.AccessDenied(refusal);

        SessionOrder order = AssumeRoleDocument.ReadOrder(parameters);
        RequireUpgrade();
        SessionCredentials issued = tokens.Issue(claim.KeyId, request.Found.Key, request.Now + order.Duration, order.Name, order.Policy);
        request.Session = issued.Session;
        request.Response.Headers.CacheControl = "no-store";
        await request.AnswerAsync(AssumeRoleDocument.Write(issued, request.Http.TraceIdentifier));
    }

    /// <summary>An older gateway would refuse the session.</summary>
    private void RequireUpgrade()
    {
        if (!_wasUpgraded && !upgrade.IsOpen)
            throw S3Exception.ServiceUnavailable(UpgradeGate.Advice);
        _wasUpgraded = true;
    }
}
