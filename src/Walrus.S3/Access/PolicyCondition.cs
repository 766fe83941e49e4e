using System.Globalization;
using System.Net;
using System.Text.Json;

namespace Walrus.S3.Access;

/// <summary>One test in the <c>Condition</c> of a policy's statement: an operator, a key, and the values to compare with.</summary>
internal sealed class PolicyCondition
{
    private const string ExistingTag = "s3:existingobjecttag/", RequestTag = "s3:requestobjecttag/";

    private static readonly string[] Keys =
    [
        "aws:sourceip", "aws:securetransport", "aws:referer", "aws:useragent", "aws:currenttime", "aws:epochtime", "aws:username",
        "aws:userid", "s3:prefix", "s3:delimiter", "s3:max-keys", "s3:versionid", "s3:if-match", "s3:if-none-match",
        "s3:requestobjecttagkeys", "s3:object-lock-mode", "s3:object-lock-legal-hold", "s3:object-lock-retain-until-date",
        "s3:x-amz-acl", "s3:x-amz-grant-read", "s3:x-amz-grant-write", "s3:x-amz-grant-read-acp", "s3:x-amz-grant-write-acp",
        "s3:x-amz-grant-full-control", "s3:x-amz-copy-source", "s3:x-amz-metadata-directive", "s3:x-amz-storage-class",
        "s3:x-amz-content-sha256", "s3:x-amz-server-side-encryption", "s3:x-amz-server-side-encryption-customer-algorithm",
    ];

    private readonly string _key, _operator;
    private readonly string[] _values;
    private readonly bool _isNegated, _isOptional;

    // True for ForAllValues, false for ForAnyValue.
    private readonly bool? _needsAll;

    private PolicyCondition(string name, string key, string[] values)
    {
        (_key, _values) = (RequireKey(key), values);
        (_needsAll, string rest) = name.Split(':', 2) switch
        {
            ["ForAllValues", string inner] => (true, inner),
            ["ForAnyValue", string inner] => (false, inner),
            _ => ((bool?)null, name),
        };
        _isOptional = rest.EndsWith("IfExists", StringComparison.Ordinal);
        _isNegated = rest.Contains("Not", StringComparison.Ordinal);
        _operator = rest[..^(_isOptional ? "IfExists".Length : 0)].Replace("Not", "", StringComparison.Ordinal);
        if (Array.Find(values, value => !IsValid(value, name)) is { } wrong)
            throw BucketPolicy.Malformed($"Invalid value '{wrong}' for {name} on {key}.");
    }

    /// <summary>Whether only certain users or addresses can meet it, so that its statement is not public.</summary>
    public bool LimitsCallers => !_isNegated && !_isOptional && _needsAll != true && (_key, _operator) switch
    {
        ("aws:sourceip", "IpAddress") => _values.All(static range => ParseRange(range)?.PrefixLength >= 8),
        ("aws:username" or "aws:userid", "StringEquals") => !_values.Any(static name => name.Contains('$', StringComparison.Ordinal)),
        _ => false,
    };

    /// <summary>Whether it tests a header that sets up a new object.</summary>
    public bool ConcernsNewObject => _key is not ("s3:x-amz-copy-source" or "s3:x-amz-content-sha256")
        && Array.Exists(
            ["s3:x-amz-", "s3:object-lock-", "s3:requestobjecttag"], prefix => _key.StartsWith(prefix, StringComparison.Ordinal));

    public static IEnumerable<PolicyCondition> ReadAll(JsonElement block) =>
        from test in BucketPolicy.Fields(block, "Condition")
        from entry in BucketPolicy.Fields(test.Value, test.Key)
        select new PolicyCondition(test.Key, entry.Key, BucketPolicy.Texts(entry.Value, entry.Key));

    public bool Holds(AccessRequest request, string? user)
    {
        string[]? actual = Find(request, user);
        if (_operator == "Null")
            return _values.Any(value => bool.Parse(value) == actual is null);
        if (actual is null)
            return _isOptional || (_needsAll ?? _isNegated);
        return _needsAll ?? _isNegated ? actual.All(Meets) : actual.Any(Meets);

        bool Meets(string text) => _values.Any(value => Compare(text, value, user)) != _isNegated;
    }

    /// <summary>The name is not case-sensitive, but a tag's key behind it is.</summary>
    private static string RequireKey(string key)
    {
        string lower = key.ToLowerInvariant();
        if (Array.Find([ExistingTag, RequestTag], prefix => lower.StartsWith(prefix, StringComparison.Ordinal)) is { } tags)
            return tags + key[tags.Length..];
        return Keys.Contains(lower) ? lower : throw BucketPolicy.Malformed($"This server does not know the condition key '{key}'.");
    }

    private string[]? Find(AccessRequest request, string? user)
    {
        if (_key is "aws:username" or "aws:userid")
            return user is null ? null : [user];
        if (!_key.StartsWith(ExistingTag, StringComparison.Ordinal))
            return request.Context(_key);
        return request.Object?.Tags?.FirstOrDefault(tag => tag.Key == _key[ExistingTag.Length..]) is { } found ? [found.Value] : null;
    }

    private bool IsValid(string value, string name) => _operator switch
    {
        "StringEquals" or "StringEqualsIgnoreCase" or "StringLike" => PolicyPattern.Require(value) is not null,
        "Bool" or "Null" when !_isNegated => bool.TryParse(value, out _),
        "IpAddress" => ParseRange(value) is not null,
        _ when IsOrdering("Numeric") || IsOrdering("Date") => ParseNumber(value) is not null,
        _ => throw BucketPolicy.Malformed($"This server does not know the condition operator '{name}'."),
    };

    private bool IsOrdering(string kind) => _operator.StartsWith(kind, StringComparison.Ordinal)
        && _operator[kind.Length..] is "Equals" or "LessThan" or "LessThanEquals" or "GreaterThan" or "GreaterThanEquals";

    private bool Compare(string actual, string wanted, string? user) => _operator switch
    {
        "StringEquals" => actual == PolicyPattern.Expand(wanted, user),
        "StringEqualsIgnoreCase" or "Bool" => actual.Equals(PolicyPattern.Expand(wanted, user), StringComparison.OrdinalIgnoreCase),
        "StringLike" => PolicyPattern.Matches(wanted, actual, user),
        "IpAddress" => IPAddress.TryParse(actual, out IPAddress? address) && ParseRange(wanted)!.Value.Contains(address),
        _ => ParseNumber(actual)?.CompareTo(ParseNumber(wanted)!.Value) switch
        {
            null => false,
            0 => _operator.EndsWith("Equals", StringComparison.Ordinal),
            int order => _operator.Contains(order < 0 ? "Less" : "Greater", StringComparison.Ordinal),
        },
    };

    /// <summary>A date counts as its seconds since 1970.</summary>
    private decimal? ParseNumber(string text)
    {
        if (decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out decimal number))
            return number;
        bool isDate = DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out DateTimeOffset date);
        return isDate && IsOrdering("Date") ? date.ToUnixTimeSeconds() : null;
    }

    private static IPNetwork? ParseRange(string text)
    {
        if (IPNetwork.TryParse(text, out IPNetwork range))
            return range;
        return IPAddress.TryParse(text, out IPAddress? one) ? new IPNetwork(one, 8 * one.GetAddressBytes().Length) : null;
    }
}

/// <summary>Text in a policy, with the wildcards <c>*</c> and <c>?</c> and variables such as <c>${aws:username}</c>.</summary>
internal static class PolicyPattern
{
    private const int AnyRun = -1, AnyOne = -2;

    public static string Require(string pattern) => Tokenize(pattern, user: "") is not null
        ? pattern
        : throw BucketPolicy.Malformed($"'{pattern}' has an unknown variable. This server knows ${{aws:username}} and ${{aws:userid}}.");

    /// <summary>Replaces the variables. Null if one has no value.</summary>
    public static string? Expand(string pattern, string? user) => Tokenize(pattern, user) is { } tokens
        ? string.Concat(tokens.Select(static token => token switch { AnyRun => '*', AnyOne => '?', _ => (char)token }))
        : null;

    /// <summary>Only the last star is ever tried again, so the time is bounded by the product of both lengths.</summary>
    public static bool Matches(string pattern, string text, string? user)
    {
        if (Tokenize(pattern, user) is not { } tokens)
            return false;

        (int next, int star, int starText) = (0, -1, 0);
        for (int at = 0; at < text.Length;)
        {
            if (next < tokens.Count && tokens[next] == AnyRun)
                (star, starText) = (next++, at);
            else if (next < tokens.Count && (tokens[next] == AnyOne || tokens[next] == text[at]))
                (next, at) = (next + 1, at + 1);
            else if (star >= 0)
                (next, at) = (star + 1, ++starText);
            else
                return false;
        }

        return tokens.Skip(next).All(static token => token == AnyRun);
    }

    /// <summary>A star in a user's name stays an ordinary character.</summary>
    private static List<int>? Tokenize(string pattern, string? user)
    {
        List<int> tokens = new(pattern.Length);
        for (int at = 0; at < pattern.Length; at++)
        {
            if (!pattern.AsSpan(at).StartsWith("${"))
            {
                tokens.Add(pattern[at] switch { '*' => AnyRun, '?' => AnyOne, char letter => letter });
                continue;
            }

            int end = pattern.IndexOf('}', at);
            string name = end < 0 ? "" : pattern[(at + 2)..end].ToLowerInvariant();
            if (name switch { "*" or "?" or "$" => name, "aws:username" or "aws:userid" => user, _ => null } is not { } value)
                return null;
            tokens.AddRange(value.Select(static letter => (int)letter));
            at = end;
        }

        return tokens;
    }
}
