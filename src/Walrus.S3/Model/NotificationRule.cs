using System.Net.Http.Headers;

namespace Walrus.S3.Model;

/// <summary>Selects events by their type and key. A type that ends with an asterisk stands for all its subtypes.</summary>
internal sealed record EventFilter(string[] Types, string Prefix, string Suffix)
{
    public static readonly EventFilter All = new(EventNames.Families, Prefix: "", Suffix: "");

    public bool Matches(string name, string key) =>
        key.StartsWith(Prefix, StringComparison.Ordinal) && key.EndsWith(Suffix, StringComparison.Ordinal)
        && Array.Exists(Types, type => type == name || (type[^1] == '*' && name.AsSpan().StartsWith(type.AsSpan(..^1))));
}

/// <summary>A bucket's rule that sends events to a webhook. <c>Arn</c> is kept as it was sent, because clients compare it.</summary>
internal sealed record NotificationRule(string Id, string Arn, string Target, EventFilter Filter)
{
    public static string ArnOf(string target) => $"arn:walrus:sqs::{target}:webhook";
}

/// <summary>A target that the operator has named. Its URL and token may be secret, so they are never stored, logged or returned.</summary>
internal sealed class Webhook(string name, Uri url, string? token = null)
{
    // An AppHost joins two resource names of up to 64 characters.
    private const int MaxNameLength = 200;

    public string Name => name;

    public Uri Url => url;

    public AuthenticationHeaderValue? Authorization { get; } = token is null ? null : new("Bearer", token);

    public static bool IsValidName(string name) =>
        name.Length is >= 1 and <= MaxNameLength && name.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_');
}
