using Walrus.S3.Model;

namespace Walrus.S3.Protocol.Requests;

/// <summary>The object that <c>x-amz-copy-source</c> names.</summary>
internal sealed record CopyName(string Bucket, string Key, string? Version)
{
    public string Path => $"{Bucket}/{Key}";

    /// <summary>
    /// Returns the possible interpretations of the header, in order of preference. A plus sign means a space, as on Amazon S3, but some
    /// clients do not escape a literal plus sign.
    /// </summary>
    public static CopyName[] Read(S3Request request)
    {
        string[] source = request.Header(S3Request.CopySourceHeader)!.Split("?versionId=", 2);
        string? version = S3Request.ParseVersion(source.ElementAtOrDefault(1));
        return [.. new[] { source[0].Replace('+', ' '), source[0] }.Distinct().Select(Parse)];

        CopyName Parse(string path) => S3Request.Split(S3Request.Decode(path).TrimStart('/')) is (string bucket, { Length: > 0 } key)
            ? new CopyName(bucket, S3Request.RequireKeyLength(key), version)
            : throw S3Exception.InvalidValue(S3Request.CopySourceHeader, source[0], "bucket/key");
    }
}

/// <summary>A copy source that the caller may read, if it exists. <c>Tags</c> contains only the tags that the caller may read.</summary>
internal sealed record CopySource(CopyName Name, Bucket Bucket, StoredObject? Found, Tag[]? Tags)
{
    public StoredObject Object => Found switch
    {
        null => throw (Name.Version is null ? S3Exception.NoSuchKey(Name.Key) : S3Exception.NoSuchVersion(Name.Key, Name.Version)),
        { Summary.IsMarker: true } => throw S3Exception.InvalidRequest("The source of a copy cannot be a delete marker."),
        _ => Found,
    };
}
