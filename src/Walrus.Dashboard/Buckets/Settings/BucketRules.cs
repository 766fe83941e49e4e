using System.Security.Cryptography;
using System.Xml.Linq;
using Walrus.Client.S3;
using Walrus.Dashboard.Views;

namespace Walrus.Dashboard.Buckets.Settings;

/// <summary>Creates lifecycle and CORS rules from form fields, and describes existing rules in words.</summary>
internal static class BucketRules
{
    /// <exception cref="S3ClientException">The rule would do nothing.</exception>
    public static XElement CreateLifecycle(string prefix, int? days, int? oldDays, int? uploadDays)
    {
        if ((days ?? oldDays ?? uploadDays) is null)
            throw new S3ClientException(code: null, "Enter at least one number of days.");
        return new XElement(
            "Rule",
            new XElement("ID", $"rule-{RandomNumberGenerator.GetHexString(8, lowercase: true)}"),
            new XElement("Status", "Enabled"),
            new XElement("Filter", new XElement("Prefix", prefix)),
            After("Expiration", "Days", days),
            After("NoncurrentVersionExpiration", "NoncurrentDays", oldDays),
            After("AbortIncompleteMultipartUpload", "DaysAfterInitiation", uploadDays));

        static XElement? After(string action, string field, int? count) => count is null ? null : new(action, new XElement(field, count));
    }

    /// <summary>Creates a CORS rule. It exposes the ETag header, which a page needs to complete a multipart upload.</summary>
    /// <exception cref="S3ClientException">An origin is invalid.</exception>
    public static XElement CreateCors(string origins, bool mayWrite)
    {
        string[] all = [.. origins.Split([',', ' '], StringSplitOptions.RemoveEmptyEntries).Select(static origin => origin.TrimEnd('/'))];
        if (Array.Find(all, static origin => origin != "*" && origin.Split('/') is not [[_, .., ':'], "", [_, ..]]) is { } invalid)
            throw new S3ClientException(code: null, $"Invalid origin '{invalid}': expected one such as https://app.example.");
        string[] methods = mayWrite ? ["GET", "HEAD", "PUT", "POST", "DELETE"] : ["GET", "HEAD"];
        return new XElement(
            "CORSRule", all.Select(static origin => new XElement("AllowedOrigin", origin)),
            methods.Select(static method => new XElement("AllowedMethod", method)),
            new XElement("AllowedHeader", "*"), new XElement("ExposeHeader", "ETag"));
    }

    public static string DescribeLifecycle(XElement rule)
    {
        string?[] conditions =
        [
            Say("Prefix", static prefix => $"starting with {prefix.Value}"),
            .. rule.Descendants("Tag").Select(static tag => $"tagged {tag.Element("Key")?.Value} = {tag.Element("Value")?.Value}"),
            Say("ObjectSizeGreaterThan", static size => $"larger than {Words.Bytes((ulong)size)}"),
            Say("ObjectSizeLessThan", static size => $"smaller than {Words.Bytes((ulong)size)}"),
        ];
        string?[] actions =
        [
            Say("Days", static days => $"delete after {Days(days)}"),
            Say("Date", static date => $"delete from {(DateTimeOffset)date:d MMM yyyy}"),
            Say("NoncurrentDays", static days => $"delete old versions after {Days(days)}"),
            Say("NewerNoncurrentVersions", static count => $"but keep the newest {count.Value}"),
            Say("ExpiredObjectDeleteMarker", static removes => (bool)removes ? "remove leftover delete markers" : null),
            Say("DaysAfterInitiation", static days => $"abort uploads after {Days(days)}"),
        ];
        string files = Join(conditions) is { Length: > 0 } filter ? $"Files {filter}" : "All files";
        return $"{files}: {Join(actions)}{(rule.Element("Status")?.Value == "Enabled" ? "" : " (disabled)")}";

        string? Say(string name, Func<XElement, string?> say) =>
            rule.Descendants(name).FirstOrDefault() is { Value: not "" } found ? say(found) : null;

        static string Days(XElement days) => Words.Count((long)days, "day");
    }

    public static string DescribeCors(XElement rule) =>
        $"{Join(rule.Elements("AllowedOrigin").Select(static origin => origin.Value is "*" ? "Every origin" : origin.Value))} may use "
        + Join(rule.Elements("AllowedMethod").Select(static method => method.Value));

    private static string Join(IEnumerable<string?> parts) => string.Join(", ", parts.OfType<string>());
}
