using System.Globalization;
using System.Numerics;
using Microsoft.AspNetCore.Http;
using Walrus.Core.Identifiers;

namespace Walrus.Gateway.Http;

/// <summary>
/// Parses query strings. A repeated parameter is an error, and Booleans must be true or false (HTTP API 3). Unknown parameters are ignored,
/// because links to files often acquire extra ones, such as <c>?v=2</c> or <c>?fbclid=…</c>.
/// </summary>
internal sealed class QueryReader(IQueryCollection query)
{
    private const uint MaxPage = 1000;

    /// <summary>
    /// Creates a reader for a request that changes state. Unknown parameters are rejected, because they may be misspellings.
    /// </summary>
    /// <exception cref="RefusalException">The query has an unknown parameter.</exception>
    public static QueryReader Strict(IQueryCollection query, params ReadOnlySpan<string> known)
    {
        foreach (string name in query.Keys)
        {
            if (!known.Contains(name))
                throw RefusalException.Malformed($"unknown query parameter '{name}'");
        }

        return new QueryReader(query);
    }

    public string? Text(string name) => query[name] switch
    {
        { Count: 0 } => null,
        { Count: 1 } value => value.ToString(),
        _ => throw RefusalException.Malformed($"query parameter '{name}' is given more than once"),
    };

    public bool? Flag(string name) => Text(name) switch
    {
        null => null,
        "true" => true,
        "false" => false,
        string other => throw RefusalException.Malformed($"query parameter '{name}' must be true or false, not '{other}'"),
    };

    public uint? Number(string name) => Number<uint>(name);

    public ulong? LongNumber(string name) => Number<ulong>(name);

    /// <summary>Reads the page size from the <c>limit</c> parameter, which must be from 1 to 1000.</summary>
    public int Limit(uint otherwise)
    {
        uint limit = Number("limit") ?? otherwise;
        return limit is >= 1 and <= MaxPage
            ? (int)limit
            : throw RefusalException.Malformed($"query parameter 'limit' must be from 1 to {MaxPage}");
    }

    public Address? Address(string name)
    {
        if (Text(name) is not { } text)
            return null;
        return Core.Identifiers.Address.TryParse(text, out Address value)
            ? value
            : throw RefusalException.Malformed($"query parameter '{name}' must be an address, not '{text}'");
    }

    /// <summary>Reads an address that is to receive something, and must therefore be complete.</summary>
    public Address? Recipient(string name)
    {
        if (Text(name) is not { } text)
            return null;
        return Core.Identifiers.Address.TryParseRecipient(text, out Address value)
            ? value
            : throw RefusalException.Malformed($"query parameter '{name}' must be 0x and 64 hexadecimal digits, not '{text}'");
    }

    private T? Number<T>(string name) where T : struct, IBinaryInteger<T> => Text(name) is not { } text
        ? null
        : T.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out T value)
            ? value
            : throw RefusalException.Malformed($"query parameter '{name}' must be a number, not '{text}'");
}
