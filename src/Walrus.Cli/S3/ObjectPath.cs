using System.CommandLine;
using Walrus.Cli.Options;

namespace Walrus.Cli.S3;

/// <summary>Reads an argument such as <c>photos/2026/a.jpg</c>, which may begin with <c>s3://</c>.</summary>
internal static class ObjectPath
{
    private const string Scheme = "s3://";

    /// <summary>Creates an argument that needs both a bucket and a key.</summary>
    public static Argument<string> CreateArgument() =>
        new Argument<string>("OBJECT") { Description = "The object, as BUCKET/KEY or s3://BUCKET/KEY." }
            .Accept(static text => Split(text) is (not "", not ""), "BUCKET/KEY");

    /// <summary>Returns the bucket, and the key or prefix, which is empty if the argument has none.</summary>
    public static (string Bucket, string Key) Split(string text)
    {
        string[] path = (text.StartsWith(Scheme, StringComparison.Ordinal) ? text[Scheme.Length..] : text).Split('/', 2);
        return (path[0], path.ElementAtOrDefault(1) ?? "");
    }
}
