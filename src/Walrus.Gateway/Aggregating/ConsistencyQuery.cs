using Walrus.Client.Http;
using Walrus.Core.Encoding;
using Walrus.Gateway.Http;

namespace Walrus.Gateway.Aggregating;

/// <summary>Parses the two query parameters that select a read's consistency check (HTTP API 4.2).</summary>
internal static class ConsistencyQuery
{
    public const string StrictCheck = "strict_consistency_check";
    public const string SkipCheck = "skip_consistency_check";

    /// <summary>Reads the consistency check from the query string.</summary>
    /// <exception cref="RefusalException">A parameter is malformed, or both are true.</exception>
    public static ConsistencyCheck Read(QueryReader query) => Choose(query.Flag(StrictCheck) ?? false, query.Flag(SkipCheck) ?? false);

    /// <summary>Returns the consistency check that the two flags select.</summary>
    /// <exception cref="RefusalException">Both flags are true.</exception>
    public static ConsistencyCheck Choose(bool strict, bool skip) => (strict, skip) switch
    {
        (true, true) => throw new RefusalException(
            ErrorStatus.InvalidArgument, "INVALID_CONSISTENCY_CHECK", $"{StrictCheck} and {SkipCheck} cannot be combined"),
        (true, false) => ConsistencyCheck.Strict,
        (false, true) => ConsistencyCheck.Skip,
        _ => ConsistencyCheck.Default,
    };
}
