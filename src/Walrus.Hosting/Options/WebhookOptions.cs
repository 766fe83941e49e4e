using Microsoft.Extensions.Configuration;
using Walrus.S3.Model;

namespace Walrus.Hosting.Options;

/// <summary>Reads the options of webhooks. Error messages omit the values, because a webhook's URL often contains a secret.</summary>
internal static class WebhookOptions
{
    public static ValueFormat<Uri?> Url { get; } = (ValueFormats.Url with { IsSecret = true }).Where(
        "an http or https URL without a user name", static url => url.UserInfo.Length == 0);

    public static ValueFormat<IReadOnlyDictionary<string, Uri>?> Urls { get; } = (ValueFormats.NamedUrls with { IsSecret = true }).Where(
        "a comma-separated list of NAME=URL, with names of letters, digits, hyphens and underscores, and no user name in a URL",
        static urls => urls.All(static target => Webhook.IsValidName(target.Key) && target.Value.UserInfo.Length == 0));

    public static ValueFormat<IReadOnlyDictionary<string, string>?> Tokens { get; } =
        new("a comma-separated list of NAME=TOKEN or NAME=SCHEME TOKEN, with each name once, in ASCII", TryParseTokens)
        {
            IsSecret = true,
        };

    /// <exception cref="OptionException">A value is invalid, or another option refers to an unknown webhook.</exception>
    public static Webhook[] Read(IConfiguration configuration)
    {
        IReadOnlyDictionary<string, Uri> urls = OptionTable.S3Webhooks.From(configuration) ?? new Dictionary<string, Uri>();
        IReadOnlyDictionary<string, string> tokens = OptionTable.S3WebhookTokens.From(configuration) ?? new Dictionary<string, string>();

        // The unknown name is not shown, because it may be part of a token whose name was forgotten.
        if (!tokens.Keys.All(urls.ContainsKey))
            throw new OptionException("--s3-webhook-tokens: a token is for a name that --s3-webhooks does not have.");

        IEnumerable<string> declared = OptionTable.S3Buckets.From(configuration)?.SelectMany(static bucket => bucket.Webhooks) ?? [];
        if (declared.Except(urls.Keys).FirstOrDefault() is { } unknown)
            throw new OptionException($"--s3-buckets: notify={unknown} needs a URL. Add --s3-webhooks {unknown}=URL.");

        IReadOnlyList<string> forMinio = OptionTable.S3MinioWebhooks.From(configuration) ?? [];
        if (!forMinio.All(urls.ContainsKey))
            throw new OptionException("--s3-minio-webhooks: expected names that --s3-webhooks has.");

        return [.. urls.Select(target => new Webhook(target.Key, target.Value, tokens.GetValueOrDefault(target.Key))
        {
            Format = forMinio.Contains(target.Key) ? WebhookFormat.Minio : WebhookFormat.Amazon,
        })];
    }

    private static bool IsValidToken(string token) => token.All(static letter => letter is >= ' ' and <= '~')
        && (!token.Contains(' ', StringComparison.Ordinal) || Webhook.ParseWithScheme(token) is not null);

    private static Dictionary<string, string>? TryParseTokens(string text)
    {
        Dictionary<string, string> tokens = [];
        foreach (string item in text.Split(','))
        {
            bool isValid = item.Split('=', 2, StringSplitOptions.TrimEntries) is [string name, { Length: > 0 } token]
                && IsValidToken(token) && tokens.TryAdd(name, token);
            if (!isValid)
                return null;
        }

        return tokens;
    }
}
