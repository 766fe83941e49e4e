using System.Globalization;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;

namespace Walrus.Node.Http;

/// <summary>Parses path segments and query parameters. Malformed values are rejected with a plain-text response.</summary>
internal static class RequestValues
{
    public static BlobId Blob(this HttpContext context) =>
        BlobId.TryParse(Segment(context, "blob_id"), out BlobId blob)
            ? blob
            : throw RefusalException.Malformed("Invalid URL: the blob id is not 43 characters of URL-safe base64");

    public static ObjectId Object(this HttpContext context) =>
        ObjectId.TryParse(Segment(context, "object_id"), out ObjectId id)
            ? id
            : throw RefusalException.Malformed("Invalid URL: the object id is not 0x and hexadecimal digits");

    public static Axis Axis(this HttpContext context) => Segment(context, "sliver_type") switch
    {
        "primary" => Core.Identifiers.Axis.Primary,
        "secondary" => Core.Identifiers.Axis.Secondary,
        _ => throw RefusalException.Malformed("Invalid URL: the sliver type is neither primary nor secondary"),
    };

    public static SliverPairIndex Pair(this HttpContext context, RedStuffParameters parameters)
    {
        if (!ushort.TryParse(Segment(context, "sliver_pair_index"), NumberStyles.None, CultureInfo.InvariantCulture, out ushort pair))
            throw RefusalException.Malformed("Invalid URL: the sliver pair index is not a 16-bit number");
        return pair < parameters.Shards
            ? new SliverPairIndex(pair)
            : throw new StorageNodeRefusalException(
                StorageNodeReason.IndexOutOfRange, $"sliver pair {pair} is out of range: the network has {parameters.Shards} shards");
    }

    /// <summary>Parses an axis from the query, or returns null if the parameter is absent.</summary>
    public static Axis? AxisOf(this HttpContext context, string name) => Query(context, name) switch
    {
        null => null,
        "primary" => Core.Identifiers.Axis.Primary,
        "secondary" => Core.Identifiers.Axis.Secondary,
        _ => throw RefusalException.Malformed($"Failed to deserialize query string: {name} is neither primary nor secondary"),
    };

    /// <summary>Parses the sliver indices from a query parameter that may be repeated.</summary>
    public static IEnumerable<SliverIndex> Indices(this HttpContext context, string name) => context.Request.Query[name].Select(text =>
        ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out ushort index)
            ? new SliverIndex(index)
            : throw RefusalException.Malformed($"Failed to deserialize query string: {name} is not a 16-bit number"));

    /// <summary>Parses a Boolean from the query, or returns false if the parameter is absent.</summary>
    public static bool Flag(this HttpContext context, string name) => Query(context, name) switch
    {
        null or "false" => false,
        "true" => true,
        _ => throw RefusalException.Malformed($"Failed to deserialize query string: {name} is neither true nor false"),
    };

    /// <summary>Parses a number of milliseconds from the query, or returns null if the parameter is absent.</summary>
    public static TimeSpan? Milliseconds(this HttpContext context, string name)
    {
        if (Query(context, name) is not { } text)
            return null;
        if (!ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out ulong milliseconds))
            throw RefusalException.Malformed($"Failed to deserialize query string: {name} is not a whole number");
        return TimeSpan.FromMilliseconds(Math.Min(milliseconds, int.MaxValue));
    }

    private static string? Segment(HttpContext context, string name) => context.GetRouteValue(name) as string;

    private static string? Query(HttpContext context, string name)
    {
        var values = context.Request.Query[name];
        return values.Count switch
        {
            0 => null,
            1 => values[0],
            _ => throw RefusalException.Malformed($"Failed to deserialize query string: duplicate field {name}"),
        };
    }
}
