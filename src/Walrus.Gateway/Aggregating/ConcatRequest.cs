using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Walrus.Core.Encoding;
using Walrus.Gateway.Http;

namespace Walrus.Gateway.Aggregating;

/// <summary>Which blobs are to be sent one after the other, by blob or object id (HTTP API 4.5).</summary>
/// <param name="Items">Trimmed, at least one.</param>
/// <param name="Check">What each blob has to pass.</param>
internal sealed record ConcatRequest(IReadOnlyList<string> Items, ConsistencyCheck Check)
{
    private const string Ids = "ids";

    /// <summary>Most blobs of one answer.</summary>
    public const int MaxItems = 1000;

    /// <summary>The tag of the answer.</summary>
    public string Tag => System.Buffers.Text.Base64Url.EncodeToString(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join(',', Items))));

    /// <summary>Reads <c>?ids=a,b</c> and the two flags.</summary>
    /// <exception cref="RefusalException">The query is malformed, or names no blob; or both flags are true.</exception>
    public static ConcatRequest Parse(IQueryCollection query)
    {
        QueryReader read = new(query);
        string ids = read.Text(Ids) ?? throw RefusalException.Malformed("query parameter 'ids' is missing");
        return Of(ids.Split(','), ConsistencyQuery.Read(read));
    }

    /// <summary>Reads the JSON body.</summary>
    /// <exception cref="RefusalException">It is not what is expected; or it names no blob; or both flags are true.</exception>
    public static ConcatRequest Parse(JsonElement body)
    {
        JsonBody.RequireMembers(body, Ids, ConsistencyQuery.StrictCheck, ConsistencyQuery.SkipCheck);
        return Of(JsonBody.Texts(body, Ids), ConsistencyQuery.Choose(JsonBody.Flag(body, ConsistencyQuery.StrictCheck), JsonBody.Flag(body, ConsistencyQuery.SkipCheck)));
    }

    private static ConcatRequest Of(IEnumerable<string> ids, ConsistencyCheck check)
    {
        string[] items = [.. ids.Select(static item => item.Trim()).Where(static item => item.Length > 0)];
        return items.Length switch
        {
            0 => throw RefusalException.Malformed("'ids' names no blob"),
            > MaxItems => throw RefusalException.Malformed($"'ids' names {items.Length} blobs; at most {MaxItems} are sent at once"),
            _ => new ConcatRequest(items, check),
        };
    }
}
