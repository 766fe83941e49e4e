using System.Text.Json.Nodes;
using Walrus.Client.S3;

namespace Walrus.S3.Model;

/// <summary>
/// A bucket that is declared in <c>--s3-buckets</c>. Public reads become a policy statement, the origins become a CORS rule, and each
/// webhook becomes a notification rule. All have a reserved id, so they can be updated without affecting what users have configured.
/// </summary>
internal sealed record DeclaredBucket(string Name, bool HasPublicReads, bool HasVersioning, string[] Origins)
{
    public const string Expected =
        "different bucket names such as backups+encoding=compact,photos+public+versioning+cors=https://app.example+notify=inbox";

    private const int MaxPolicyBytes = 20 << 10;
    private const string Label = "DeclaredAtStart", CorsPrefix = "cors=", EncodingPrefix = "encoding=", NotifyPrefix = "notify=";
    private const string UndoPrefix = "undo=";

    /// <summary>The declared encoding. If it is null, a new bucket gets the server's default and an existing one keeps its own.</summary>
    public BucketEncoding? Encoding { get; init; }

    /// <summary>The declared undo period, which is zero for none. Null has the same meaning as for the encoding.</summary>
    public TimeSpan? Undo { get; init; }

    /// <summary>The names of the webhooks that receive all of the bucket's events.</summary>
    public string[] Webhooks { get; init; } = [];

    /// <summary>Parses a comma-separated list of buckets. Returns null if any entry is invalid.</summary>
    public static DeclaredBucket[]? TryParseList(string text)
    {
        // A repeated entry is harmless, but two different entries for the same bucket would conflict.
        string[] entries = [.. text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries).Distinct()];
        DeclaredBucket[] buckets = [.. entries.Select(TryParse).OfType<DeclaredBucket>().DistinctBy(static bucket => bucket.Name)];
        return buckets.Length == entries.Length ? buckets : null;
    }

    /// <summary>Parses an origin and removes any trailing slash, which browsers do not send.</summary>
    public static string? TryParseOrigin(string text)
    {
        string origin = text.TrimEnd('/');
        bool isOrigin = origin == "*" || origin.Split('/') is [[_, .., ':'], "", [_, ..]];
        return isOrigin && origin.AsSpan().Count('*') <= 1 && !origin.Any(char.IsWhiteSpace) ? origin : null;
    }

    public BucketSettings ApplyTo(BucketSettings settings)
    {
        // A browser application needs the ETag of each part to complete a multipart upload.
        CorsRule[] own = Origins is [] ? [] : [new(Label, Origins, ["GET", "HEAD", "PUT", "POST", "DELETE"], ["*"], ["ETag"], null)];
        CorsRule[] rules = [.. (settings.Cors ?? []).Where(static rule => rule.Id != Label), .. own];
        return settings with
        {
            Policy = ApplyToPolicy(settings),
            Cors = rules is [] ? null : rules,
            Notifications = ApplyToNotifications(settings),
            Versioning = HasVersioning ? Versioning.Enabled : settings.Versioning,
        };
    }

    private static DeclaredBucket? TryParse(string entry)
    {
        string[] words = entry.Split('+'), others = [.. words.Skip(1).Where(static word => word is not ("public" or "versioning"))];
        string[] origins = [.. ValuesOf(CorsPrefix).Select(TryParseOrigin).OfType<string>()];
        BucketEncoding? encoding = BucketEncodingNames.TryParse(ValuesOf(EncodingPrefix).FirstOrDefault());
        string[] webhooks = [.. ValuesOf(NotifyPrefix).Where(Webhook.IsValidName)];
        TimeSpan? undo = UndoPeriod.TryParse(ValuesOf(UndoPrefix).FirstOrDefault());
        int understood = origins.Length + webhooks.Length + (encoding is null ? 0 : 1) + (undo is null ? 0 : 1);
        if (!Bucket.IsValidName(words[0]) || understood != others.Length)
            return null;
        return new(words[0], words.Skip(1).Contains("public"), words.Skip(1).Contains("versioning"), origins)
        {
            Encoding = encoding,
            Undo = undo,
            Webhooks = [.. webhooks.Distinct()],
        };

        IEnumerable<string> ValuesOf(string prefix) =>
            others.Where(word => word.StartsWith(prefix, StringComparison.Ordinal)).Select(word => word[prefix.Length..]);
    }

    private NotificationRule[]? ApplyToNotifications(BucketSettings settings)
    {
        NotificationRule[] rules =
        [
            .. (settings.Notifications ?? []).Where(static rule => !rule.Id.StartsWith($"{Label}-", StringComparison.Ordinal)),
            .. Webhooks.Select(static name => new NotificationRule($"{Label}-{name}", NotificationRule.ArnOf(name), name, EventFilter.All)),
        ];
        return rules is [] ? null : rules;
    }

    private string? ApplyToPolicy(BucketSettings settings)
    {
        JsonNode policy = settings.Policy is { } text ? JsonNode.Parse(text)! : new JsonObject { ["Version"] = "2012-10-17" };
        JsonArray statements = policy["Statement"]?.DeepClone() switch { JsonArray many => many, { } one => [one], null => [] };
        bool hadStatement = statements.RemoveAll(static statement => $"{statement!["Sid"]}" == Label) > 0;

        // A bucket that was created public needs no statement.
        if (hadStatement == (HasPublicReads && !settings.IsOpen))
            return settings.Policy;
        if (!hadStatement)
        {
            if (settings.PublicAccess is { BlockPublicPolicy: true })
                throw S3Exception.AccessDenied($"The bucket '{Name}' is declared public, but it blocks public policies.");
            statements.Add(JsonNode.Parse($$"""
                {"Sid": "{{Label}}", "Effect": "Allow", "Principal": "*", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::{{Name}}/*"}
                """));
        }

        policy["Statement"] = statements;
        string? changed = statements.Count > 0 ? policy.ToJsonString() : null;
        return changed is { Length: > MaxPolicyBytes }
            ? throw S3Exception.InvalidRequest($"The policy of the bucket '{Name}' is too long for its declared settings.")
            : changed;
    }
}
