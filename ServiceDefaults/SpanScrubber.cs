using System.Collections.Frozen;
using System.Diagnostics;
using OpenTelemetry;

namespace Walrus.ServiceDefaults;

/// <summary>
/// Keeps the names of users' files, and secrets, out of the traces. Paths have object keys, queries have signatures, a webhook's URL may be
/// its password, and an error's text may quote any of these. Libraries add such attributes, so only the ones listed here are exported.
/// </summary>
internal sealed class SpanScrubber : BaseProcessor<Activity>
{
    private static readonly FrozenSet<string> Names =
    [
        "http.request.method", "http.request.resend_count", "http.response.status_code", "http.route", "url.scheme", "server.address",
        "server.port", "network.protocol.version", "user_agent.original", "error.type", "exception.type", "aws.s3.bucket", "aws.request_id",
        "orleans.grain.id", "orleans.grain.type", "orleans.silo.id", "orleans.activation.id", "orleans.activation.cause",
    ];

    private static readonly string[] Prefixes = ["walrus.", "rpc.", "orleans.rpc."];

    public override void OnEnd(Activity data)
    {
        string[] unlisted = [.. from tag in data.TagObjects where !IsListed(tag.Key) select tag.Key];
        foreach (string name in unlisted)
            data.SetTag(name, null);
        data.SetStatus(data.Status, description: null);
    }

    private static bool IsListed(string name) =>
        Names.Contains(name) || Array.Exists(Prefixes, prefix => name.StartsWith(prefix, StringComparison.Ordinal));
}
