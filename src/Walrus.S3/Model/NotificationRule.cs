using System.Net;
using System.Net.Http.Headers;

namespace Walrus.S3.Model;

/// <summary>
/// Selects events by their type and key. A type that ends with an asterisk stands for all its subtypes. As in MinIO, an asterisk in the
/// prefix or the suffix stands for any text.
/// </summary>
internal sealed record EventFilter(string[] Types, string Prefix, string Suffix)
{
    public static readonly EventFilter All = new(EventNames.Families, Prefix: "", Suffix: "");

    public bool MatchesType(string name) =>
        Array.Exists(Types, type => type == name || (type[^1] == '*' && name.AsSpan().StartsWith(type.AsSpan(..^1))));

    public bool MatchesKey(string key) => HasPrefix(key) && HasSuffix(key);

    /// <summary>
    /// Works like <see cref="MatchesKey"/>, but also accepts a key that matches the URL-decoded prefix and suffix. Amazon S3 requires the
    /// prefix and suffix of a notification rule to be URL-encoded.
    /// </summary>
    public bool MatchesKeyInRule(string key) =>
        (HasPrefix(key) || key.StartsWith(WebUtility.UrlDecode(Prefix), StringComparison.Ordinal))
        && (HasSuffix(key) || key.EndsWith(WebUtility.UrlDecode(Suffix), StringComparison.Ordinal));

    /// <summary>
    /// Returns the prefix up to its first wildcard, such as <c>logs/</c> for <c>logs/*/error</c>. Use it only to check a listener's
    /// permissions. Do not filter a rule's keys with it, because a rule's prefix may be URL-encoded.
    /// </summary>
    public string FindCommonPrefix() => Prefix.Split('*')[0];

    private static bool ContainsInOrder(ReadOnlySpan<char> text, ReadOnlySpan<char> pattern)
    {
        foreach (Range part in pattern.Split('*'))
        {
            int start = text.IndexOf(pattern[part]);
            if (start < 0)
                return false;
            text = text[(start + pattern[part].Length)..];
        }

        return true;
    }

    private bool HasPrefix(ReadOnlySpan<char> key)
    {
        int length = Prefix.IndexOf('*', StringComparison.Ordinal) is >= 0 and var asterisk ? asterisk : Prefix.Length;
        return key.StartsWith(Prefix.AsSpan(..length)) && ContainsInOrder(key[length..], Prefix.AsSpan(length));
    }

    private bool HasSuffix(ReadOnlySpan<char> key)
    {
        int length = Suffix.Length - Suffix.LastIndexOf('*') - 1;
        return key.EndsWith(Suffix.AsSpan(^length..)) && ContainsInOrder(key[..^length], Suffix.AsSpan(..^length));
    }
}

/// <summary>A bucket's rule that sends events to a webhook. <c>Arn</c> is kept as it was sent, because clients compare it.</summary>
internal sealed record NotificationRule(string Id, string Arn, string Target, EventFilter Filter)
{
    public static string ArnOf(string target) => $"arn:walrus:sqs::{target}:webhook";
}

/// <summary>Determines the event names and the key encoding that a webhook receives. Both formats have the same fields.</summary>
internal enum WebhookFormat { Amazon, Minio }

/// <summary>A target that the operator has named. Its URL and token may be secret, so they are never stored, logged or returned.</summary>
internal sealed class Webhook(string name, Uri url, string? token = null)
{
    // An AppHost joins two resource names of up to 64 characters.
    private const int MaxNameLength = 200;

    public string Name => name;

    public Uri Url => url;

    public WebhookFormat Format { get; init; }

    public AuthenticationHeaderValue? Authorization { get; } = token is null ? null : ParseWithScheme(token) ?? new("Bearer", token);

    /// <summary>Parses a token that starts with a scheme, such as <c>Basic dXNlcg==</c>. Returns null for any other token.</summary>
    public static AuthenticationHeaderValue? ParseWithScheme(string token) =>
        token.Split(' ', StringSplitOptions.RemoveEmptyEntries) is [string scheme, string credentials]
        && AuthenticationHeaderValue.TryParse(scheme, out _)
            ? new AuthenticationHeaderValue(scheme, credentials)
            : null;

    public static bool IsValidName(string name) =>
        name.Length is >= 1 and <= MaxNameLength && name.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_');
}
