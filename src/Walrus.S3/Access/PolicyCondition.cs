using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.Json;

namespace Walrus.S3.Access;

/// <summary>One test in the <c>Condition</c> of a policy's statement: an operator, a key, and the values to compare with.</summary>
internal sealed class PolicyCondition
{
    private const string ExistingTag = "s3:existingobjecttag/", SourceIp = "aws:sourceip", CopySource = "s3:x-amz-copy-source";

    // Parsing an address, a number or a date costs more than comparing its characters.
    private const int StepsPerParse = 200, StepsPerParsedLetter = 8, StepsPerComparison = 10;

    /// <summary>Maps the condition keys that refer to headers to the header names.</summary>
    public static readonly IReadOnlyDictionary<string, string> Headers = new[]
        {
            "if-match", "if-none-match", "x-amz-acl", "x-amz-grant-read", "x-amz-grant-write", "x-amz-grant-read-acp",
            "x-amz-grant-write-acp", "x-amz-grant-full-control", "x-amz-copy-source", "x-amz-metadata-directive", "x-amz-storage-class",
            "x-amz-content-sha256", "x-amz-server-side-encryption", "x-amz-server-side-encryption-customer-algorithm",
        }
        .Select(static header => (Key: $"s3:{header}", Header: header))
        .Concat([("aws:referer", "referer"), ("aws:useragent", "user-agent")])
        .ToDictionary();

    private static readonly string[] OtherKeys =
    [
        SourceIp, "aws:securetransport", "aws:currenttime", "aws:epochtime", "aws:username", "aws:userid", "s3:prefix", "s3:delimiter",
        "s3:max-keys", "s3:versionid", "s3:requestobjecttagkeys", "s3:object-lock-mode", "s3:object-lock-legal-hold",
        "s3:object-lock-retain-until-date", "s3:object-lock-remaining-retention-days",
    ];

    private readonly string _key, _operator;
    private readonly string[] _values;
    private readonly PolicyPattern[] _patterns;
    private readonly IPNetwork[] _ranges;
    private readonly decimal[] _numbers;
    private readonly bool _isNegated, _isOptional;

    // True for ForAllValues, false for ForAnyValue.
    private readonly bool? _needsAll;

    private PolicyCondition(string name, string key, string[] values)
    {
        _key = RequireKey(key);

        // Clients send a copy's source with or without a leading slash. It is compared without one, so a policy may have either.
        _values = values = _key == CopySource ? Array.ConvertAll(values, static value => value.TrimStart('/')) : values;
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
            throw PolicyDocument.Malformed($"Invalid value '{wrong}' for {name} on {key}.");
        _patterns = IsOnText ? Array.ConvertAll(values, static value => new PolicyPattern(value)) : [];
        _ranges = _operator == "IpAddress" ? Array.ConvertAll(values, static value => ParseRange(value)!.Value) : [];
        _numbers = IsOrdering("Numeric") || IsOrdering("Date") ? Array.ConvertAll(values, value => ParseNumber(value)!.Value) : [];
    }

    public string Key => _key;

    public MatchCost Cost => _operator switch
    {
        "StringLike" => MatchCost.Sum(_patterns.Select(static pattern => pattern.Cost)),
        _ when IsOnText => new MatchCost(_patterns.Sum(static pattern => pattern.Cost.Steps), StepsPerLetter: 0),
        _ => new MatchCost(StepsPerParse + StepsPerComparison * _values.Length, StepsPerParsedLetter),
    };

    public bool TestsExistingTag => _key.StartsWith(ExistingTag, StringComparison.Ordinal);

    /// <summary>Whether only specific users or addresses can satisfy the condition, which makes its statement non-public.</summary>
    public bool LimitsCallers => !_isNegated && !_isOptional && _needsAll != true && (_key, _operator) switch
    {
        (SourceIp, "IpAddress") => _ranges.All(IsNarrow),
        ("aws:username" or "aws:userid", "StringEquals") => !_values.Any(static name => name.Contains('$', StringComparison.Ordinal)),
        _ => false,
    };

    /// <summary>Whether the condition tests a header that configures a new object.</summary>
    private bool ConcernsNewObject => _key is not (CopySource or "s3:x-amz-content-sha256")
        && Array.Exists(
            ["s3:x-amz-", "s3:object-lock-", "s3:requestobjecttag"], prefix => _key.StartsWith(prefix, StringComparison.Ordinal));

    private bool IsOnUser => _key is "aws:username" or "aws:userid";

    private bool IsOnText => _operator is "StringEquals" or "StringEqualsIgnoreCase" or "StringLike";

    public static IEnumerable<PolicyCondition> ReadAll(JsonElement block) =>
        from test in PolicyDocument.Fields(block, "Condition")
        from entry in PolicyDocument.Fields(test.Value, test.Key)
        select new PolicyCondition(test.Key, entry.Key, PolicyDocument.Texts(entry.Value, entry.Key));

    /// <summary>Whether the condition is satisfied for a statement with this effect.</summary>
    public bool Holds(AccessRequest request, string? user, Effect effect)
    {
        // Clients do not repeat these headers with the parts of an upload.
        if (request.Purpose == Purpose.ContinuesUpload && ConcernsNewObject)
            return effect == Effect.Allow;

        // If the address is unknown, Allow statements never apply and Deny statements always do.
        if (_key == SourceIp && request.Context.Source.IsHidden)
            return effect == Effect.Deny;

        // In MinIO, a key's id is its user's name. Such a name counts only in a denial, because it may also be another user's.
        bool deniesUsers = effect == Effect.Deny && !_isNegated && IsOnText && IsOnUser;
        if (deniesUsers && request.Caller.Key is { } key && MatchesAny(key.AccessKey, user))
            return true;

        string[]? actual = Find(request, user);
        if (_operator == "Null")
            return _values.Any(value => bool.Parse(value) == actual is null);
        if (actual is null)
            return _isOptional || (_needsAll ?? _isNegated);
        return _needsAll ?? _isNegated ? actual.All(Meets) : actual.Any(Meets);

        bool Meets(string text) => MatchesAny(text, user) != _isNegated;
    }

    /// <summary>Returns whether an address range is narrow enough to be non-public by Amazon's definition.</summary>
    private static bool IsNarrow(IPNetwork range) =>
        range.PrefixLength >= (range.BaseAddress.AddressFamily == AddressFamily.InterNetwork ? 8 : 32);

    /// <summary>Validates a condition key. Its name is case-insensitive, but the tag key that follows the name is case-sensitive.</summary>
    private static string RequireKey(string key)
    {
        string lower = key.ToLowerInvariant();
        if (Array.Find([ExistingTag, AccessContext.RequestTag], prefix => lower.StartsWith(prefix, StringComparison.Ordinal)) is { } tags)
            return tags + key[tags.Length..];
        return Headers.ContainsKey(lower) || OtherKeys.Contains(lower)
            ? lower
            : throw PolicyDocument.Malformed($"This server does not know the condition key '{key}'.");
    }

    private string[]? Find(AccessRequest request, string? user)
    {
        if (IsOnUser)
            return user is null ? null : [user];
        if (!TestsExistingTag)
            return request.Context.Find(_key);
        return request.Object?.Tags?.FirstOrDefault(tag => tag.Key == _key[ExistingTag.Length..]) is { } found ? [found.Value] : null;
    }

    private bool IsValid(string value, string name) => _operator switch
    {
        _ when IsOnText => true,
        "Bool" or "Null" when !_isNegated => bool.TryParse(value, out _),
        "IpAddress" => ParseRange(value) is not null,
        _ when IsOrdering("Numeric") || IsOrdering("Date") => ParseNumber(value) is not null,
        _ => throw PolicyDocument.Malformed($"This server does not know the condition operator '{name}'."),
    };

    private bool IsOrdering(string kind) => _operator.StartsWith(kind, StringComparison.Ordinal)
        && _operator[kind.Length..] is "Equals" or "LessThan" or "LessThanEquals" or "GreaterThan" or "GreaterThanEquals";

    private bool MatchesAny(string actual, string? user) => _operator switch
    {
        "StringEquals" => _patterns.Any(wanted => actual == wanted.Expand(user)),
        "StringEqualsIgnoreCase" => _patterns.Any(wanted => actual.Equals(wanted.Expand(user), StringComparison.OrdinalIgnoreCase)),
        "StringLike" => _patterns.Any(wanted => wanted.Matches(actual, user)),
        "Bool" => _values.Contains(actual, StringComparer.OrdinalIgnoreCase),
        "IpAddress" => IPAddress.TryParse(actual, out IPAddress? ip) && _ranges.Any(range => range.Contains(ip)),
        _ => ParseNumber(actual) is { } number && _numbers.Any(wanted => IsInOrder(number.CompareTo(wanted))),
    };

    private bool IsInOrder(int order) => order == 0
        ? _operator.EndsWith("Equals", StringComparison.Ordinal)
        : _operator.Contains(order < 0 ? "Less" : "Greater", StringComparison.Ordinal);

    /// <summary>Parses a number. A date is converted to Unix seconds.</summary>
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
