using System.Xml.Linq;
using Microsoft.AspNetCore.Http;
using Walrus.Client.Text;
using Walrus.S3.Model;
using Walrus.S3.Protocol.Requests;
using static Walrus.S3.Protocol.Requests.S3Xml;
using static Walrus.S3.Protocol.Requests.XmlShape;

namespace Walrus.S3.Protocol.Documents;

/// <summary>
/// Reads and writes object lock settings as XML and as headers. These are a bucket's default retention, a version's retention, and legal
/// holds.
/// </summary>
internal static class LockDocument
{
    private const string ModeHeader = "x-amz-object-lock-mode", DateHeader = "x-amz-object-lock-retain-until-date";
    private const string HoldHeader = "x-amz-object-lock-legal-hold";
    private const int MaxYears = 100;

    private static readonly XmlShape DefaultShape =
        One("ObjectLockConfiguration", "ObjectLockEnabled", One("Rule", One("DefaultRetention", "Mode", "Days", "Years")));

    private static readonly XmlShape RetentionShape = One("Retention", "Mode", "RetainUntilDate"), HoldShape = One("LegalHold", "Status");

    public static DefaultRetention? ReadDefault(byte[] document)
    {
        XElement root = Parse(document, DefaultShape);
        if (root.Text("ObjectLockEnabled") != "Enabled")
            throw S3Exception.MalformedXml("ObjectLockEnabled must be Enabled. A lock cannot be turned off.");
        if (root.Child("Rule") is not { } rule)
            return null;

        XElement? retention = rule.Child("DefaultRetention");
        (int? days, int? years) = (retention.Number("Days"), retention.Number("Years"));
        if (ParseMode(retention.Text("Mode")) is not { } mode || days is null == years is null)
            throw S3Exception.MalformedXml("DefaultRetention needs the Mode GOVERNANCE or COMPLIANCE, and either Days or Years.");
        return days is < 1 or > 365 * MaxYears || years is < 1 or > MaxYears
            ? throw new S3Exception(400, "InvalidRetentionPeriod", $"A default retention must be from one day to {MaxYears} years.")
            : new DefaultRetention(mode, days, years);
    }

    public static XElement DescribeDefault(DefaultRetention? retention) => Element(
        "ObjectLockConfiguration",
        Field("ObjectLockEnabled", "Enabled"),
        retention is null ? null : Element("Rule", Element(
            "DefaultRetention", Field("Mode", NameOf(retention.Mode)), Field("Days", retention.Days), Field("Years", retention.Years))));

    /// <summary>Parses a retention document. Returns null for an empty document, which removes the retention.</summary>
    public static Retention? ReadRetention(byte[] document, DateTimeOffset now)
    {
        XElement root = Parse(document, RetentionShape);
        return (root.Text("Mode"), root.Text("RetainUntilDate")) switch
        {
            (null or "", null or "") => null,
            (var mode, { } date) when ParseMode(mode) is { } known =>
                new Retention(known, RequireFuture("RetainUntilDate", date, root.Time("RetainUntilDate"), now)),
            _ => throw S3Exception.MalformedXml("A Retention needs the Mode GOVERNANCE or COMPLIANCE, and a RetainUntilDate."),
        };
    }

    public static XElement Describe(Retention retention) =>
        Element("Retention", Field("Mode", NameOf(retention.Mode)), Field("RetainUntilDate", retention.Until));

    public static bool ReadHold(byte[] document) =>
        ParseHold(Parse(document, HoldShape).Text("Status")) ?? throw S3Exception.MalformedXml("The Status must be ON or OFF.");

    public static XElement Describe(bool hold) => Element("LegalHold", Field("Status", hold ? "ON" : "OFF"));

    public static (Retention? Retention, bool? Hold) FromHeaders(S3Request request, DateTimeOffset now)
    {
        Retention? retention = (request.Header(ModeHeader), request.Header(DateHeader)) switch
        {
            (null or "", null or "") => null,
            (null, _) or (_, null) => throw S3Exception.InvalidArgument($"{ModeHeader} and {DateHeader} must be sent together."),
            var (mode, date) => new Retention(
                ParseMode(mode) ?? throw S3Exception.InvalidValue(ModeHeader, mode, "GOVERNANCE or COMPLIANCE"),
                RequireFuture(DateHeader, date, TimeText.Parse(date), now)),
        };
        string? hold = request.Header(HoldHeader);
        return (retention, hold is null or "" ? null : ParseHold(hold) ?? throw S3Exception.InvalidValue(HoldHeader, hold, "ON or OFF"));
    }

    public static void WriteHeaders(IHeaderDictionary headers, Retention? retention, bool? hold)
    {
        if (retention is not null)
            (headers[ModeHeader], headers[DateHeader]) = (NameOf(retention.Mode), Format(retention.Until));
        if (hold is { } isOn)
            headers[HoldHeader] = isOn ? "ON" : "OFF";
    }

    /// <summary>Limits the retention period, because a locked version has to be paid for until the lock expires.</summary>
    public static Retention? RequireBounded(Retention? retention, DateTimeOffset now) =>
        retention?.Until > now.AddYears(MaxYears).AddDays(1)
            ? throw S3Exception.InvalidValue("RetainUntilDate", Format(retention.Until), $"a date within {MaxYears} years")
            : retention;

    public static void RequireLock(Bucket bucket)
    {
        if (!bucket.Settings.HasLock)
            throw S3Exception.InvalidRequest($"The bucket '{bucket.Name}' has no object lock configuration.");
    }

    private static LockMode? ParseMode(string? text) =>
        text switch { "GOVERNANCE" => LockMode.Governance, "COMPLIANCE" => LockMode.Compliance, _ => null };

    private static bool? ParseHold(string? text) => text switch { "ON" => true, "OFF" => false, _ => null };

    private static string NameOf(LockMode mode) => $"{mode}".ToUpperInvariant();

    /// <summary>
    /// Returns a future date at millisecond precision, as in responses, so that sending a date back does not shorten the retention.
    /// </summary>
    private static DateTimeOffset RequireFuture(string name, string text, DateTimeOffset? parsed, DateTimeOffset now) =>
        parsed is { } date && date > now
            ? DateTimeOffset.FromUnixTimeMilliseconds(date.ToUnixTimeMilliseconds())
            : throw S3Exception.InvalidValue(name, text, "a date in the future, such as 2030-01-31T00:00:00Z");
}
