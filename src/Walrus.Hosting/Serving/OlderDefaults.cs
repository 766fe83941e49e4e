using Walrus.Grains.Outlook;
using Walrus.Hosting.Options;
using Walrus.S3.Model;

namespace Walrus.Hosting.Serving;

/// <summary>Tells the operator of a server that release 1.4 founded how to get the safer defaults of new servers.</summary>
internal sealed class OlderDefaults(ServerOptions options) : IOutlookSource
{
    public ValueTask<IReadOnlyList<OutlookEntry>> ReadOutlookAsync(CancellationToken cancellationToken) =>
        ValueTask.FromResult<IReadOnlyList<OutlookEntry>>([.. List()]);

    private static OutlookEntry Notice(string name, string title, string state, string remedy) =>
        new(OutlookKind.Setting, name, title, state) { IsAtRisk = true, IsForOperator = false, Remedy = remedy };

    private IEnumerable<OutlookEntry> List()
    {
        if (options.GatewaySettings is { IsOpen: null, Tokens: null or { Key: null } })
        {
            yield return Notice(
                "open_gateway", "The gateway", "It pays for the stores of every user who reaches it.",
                "Add --open-gateway false, or --open-gateway true to keep it so. --s3-bucket-metrics 0 also hides the buckets' names.");
        }

        if (options.Served is { Settings: var settings } && !settings.Options.ContainsKey("s3-encoding")
            && ServePlan.PrefersBalanced(settings.Disks.Length, options.Nodes ?? 0))
        {
            yield return Notice(
                "s3_encoding", "The encoding of buckets",
                "Balanced buckets would survive the loss of half of the disks, at 2.1 times the size.",
                $"Run `walrus node adopt-rules --keys {options.KeysFolder}` once, and wait for its epoch. Then add --s3-encoding "
                + "balanced, and run `walrus s3 bucket set NAME --encoding balanced` for each bucket. To leave it so, add --s3-encoding "
                + $"{options.S3Settings.Encoding.ToName()}.");
        }

        if (options.Served?.Settings.SelfSigned is { AuthorityKey: null })
        {
            yield return Notice(
                "self_signed", "The self-signed certificate", "A new name would cut off every application.",
                "Start once with --forget self-signed and --self-signed NAMES, or print the unit with one more name. Then have "
                + "applications trust tls/authority.pem.");
        }
    }
}
