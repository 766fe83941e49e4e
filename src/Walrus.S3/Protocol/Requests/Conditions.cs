using Microsoft.Net.Http.Headers;
using Walrus.S3.Model;

namespace Walrus.S3.Protocol.Requests;

/// <summary>Evaluates conditional request headers. Writes check them inside the transaction that changes the object.</summary>
internal static class Conditions
{
    private static readonly string[] Names = ["If-Match", "If-None-Match", "If-Modified-Since", "If-Unmodified-Since"];

    public static bool IsCondition(string header) => Names.Contains(header, StringComparer.OrdinalIgnoreCase);

    public static void RequireForWrite(S3Request request, ObjectSummary? current)
    {
        if (request.Header("If-Match") is { } wanted && !Matches(wanted, (current ?? throw S3Exception.NoSuchKey(request.Key)).ETag))
            throw S3Exception.PreconditionFailed("If-Match");
        if (request.Header("If-None-Match") is { } unwanted && current is not null && Matches(unwanted, current.ETag))
            throw S3Exception.PreconditionFailed("If-None-Match");
    }

    /// <summary>
    /// Checks the conditions of a read or, with a prefix, of a copy source. Returns false if the result is "not modified".
    /// </summary>
    public static bool IsModified(S3Request request, ObjectSummary current, string prefix = "")
    {
        if (request.Header($"{prefix}If-Match") is { } wanted)
        {
            if (!Matches(wanted, current.ETag))
                throw S3Exception.PreconditionFailed($"{prefix}If-Match");
        }
        else if (current.ModifiedSecond > ParseTime(request.Header($"{prefix}If-Unmodified-Since")))
        {
            throw S3Exception.PreconditionFailed($"{prefix}If-Unmodified-Since");
        }

        // A compressing proxy turns the ETag into a weak one.
        if (request.Header($"{prefix}If-None-Match") is { } unwanted)
            return !Matches(unwanted.Replace("W/", "", StringComparison.Ordinal), current.ETag);

        // As on Amazon, a date in the future is ignored.
        DateTimeOffset? since = ParseTime(request.Header($"{prefix}If-Modified-Since"));
        return since is null || since > request.Now || current.ModifiedSecond > since;
    }

    /// <summary>
    /// Returns whether the range applies. It does not if the client is resuming the download of an object that has changed.
    /// </summary>
    public static bool AllowsRange(S3Request request, ObjectSummary current) =>
        request.Header("If-Range") is not { } validator || validator == current.ETag || ParseTime(validator) == current.ModifiedSecond;

    /// <summary>Whether a list of ETags matches. Clients send them with or without quotes.</summary>
    public static bool Matches(string tags, string etag) =>
        tags.Split(',').Any(tag => tag.Trim(' ', '"') is var bare && (bare == "*" || bare == etag.Trim('"')));

    private static DateTimeOffset? ParseTime(string? text) => HeaderUtilities.TryParseDate(text, out DateTimeOffset time) ? time : null;
}
