using Microsoft.AspNetCore.Http;
using Walrus.Runtime.Replication;

namespace Walrus.Gateway.Http;

/// <summary>What all routes that store blobs have in common.</summary>
internal sealed class StoreRoutes(RequestTally tally, ICommitLog commits)
{
    /// <summary>Wraps a handler, so that its requests are counted, and succeed only once the commit log has their blocks.</summary>
    public RequestDelegate Around(RequestDelegate handler) => tally.Count(http =>
    {
        http.Response.OnStarting(
            () => http.Response.StatusCode < StatusCodes.Status400BadRequest ? commits.WaitAsync() : Task.CompletedTask);
        return handler(http);
    });
}
