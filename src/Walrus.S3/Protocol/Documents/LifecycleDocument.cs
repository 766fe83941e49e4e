using System.Xml.Linq;
using Walrus.S3.Model;
using Walrus.S3.Protocol.Requests;
using static Walrus.S3.Protocol.Requests.S3Xml;
using static Walrus.S3.Protocol.Requests.XmlShape;

namespace Walrus.S3.Protocol.Documents;

/// <summary>Reads and writes lifecycle rules as XML.</summary>
internal static class LifecycleDocument
{
    private const int MaxRules = 1000, MaxIdLength = 255;

    private static readonly XmlShape[] Conditions = ["Prefix", TagDocument.Tags, "ObjectSizeGreaterThan", "ObjectSizeLessThan"];

    private static readonly XmlShape Shape = One("LifecycleConfiguration", Many(
        "Rule", "ID", "Status", "Prefix",
        One("Filter", [.. Conditions, One("And", Conditions)]),
        One("Expiration", "Days", "Date", "ExpiredObjectDeleteMarker"),
        One("NoncurrentVersionExpiration", "NoncurrentDays", "NewerNoncurrentVersions"),
        One("AbortIncompleteMultipartUpload", "DaysAfterInitiation"),
        Unsupported("Transition"), Unsupported("NoncurrentVersionTransition")));

    public static LifecycleRule[] Read(byte[] document)
    {
        LifecycleRule[] rules = [.. Parse(document, Shape).Children("Rule").Select(ReadRule)];
        if (rules.Length is 0 or > MaxRules)
            throw S3Exception.MalformedXml($"A lifecycle configuration has 1 to {MaxRules} rules.");
        return rules.CountBy(static rule => rule.Id).FirstOrDefault(static id => id.Value > 1).Key is { } repeated
            ? throw S3Exception.InvalidArgument($"Two rules have the ID '{repeated}'.")
            : rules;
    }

    public static XElement Describe(LifecycleRule[] rules) => Element("LifecycleConfiguration", rules.Select(static rule => Element(
        "Rule",
        Field("ID", rule.Id),
        Describe(rule.Filter),
        Field("Status", rule.IsEnabled ? "Enabled" : "Disabled"),
        Group(
            "Expiration", Field("Days", rule.Days), Field("Date", rule.Date),
            Field("ExpiredObjectDeleteMarker", rule.RemovesDeleteMarkers)),
        Group(
            "NoncurrentVersionExpiration",
            Field("NoncurrentDays", rule.NoncurrentDays), Field("NewerNoncurrentVersions", rule.NewerNoncurrentVersions)),
        Group("AbortIncompleteMultipartUpload", Field("DaysAfterInitiation", rule.UploadDays)))));

    private static LifecycleRule ReadRule(XElement xml, int index)
    {
        if ((xml.Child("Transition") ?? xml.Child("NoncurrentVersionTransition")) is not null)
            throw S3Exception.NotImplemented("transitions between storage classes");
        string id = xml.Text("ID") is { Length: > 0 } given ? given : $"unnamed-rule-{index + 1}";
        if (id.Length > MaxIdLength)
            throw S3Exception.InvalidArgument($"The ID of a rule may have {MaxIdLength} characters at most.");
        if (xml.Text("Status") is not ("Enabled" or "Disabled"))
            throw S3Exception.MalformedXml($"The Status of the rule '{id}' must be Enabled or Disabled.");

        XElement? expiration = xml.Child("Expiration");
        XElement? noncurrent = xml.Child("NoncurrentVersionExpiration");
        return Validate(new LifecycleRule(id, xml.Text("Status") == "Enabled", ReadFilter(xml))
        {
            Days = Positive(expiration, "Days"),
            Date = ReadMidnight(expiration),
            RemovesDeleteMarkers = expiration.Flag("ExpiredObjectDeleteMarker"),
            NoncurrentDays = Positive(noncurrent, "NoncurrentDays"),
            NewerNoncurrentVersions = Positive(noncurrent, "NewerNoncurrentVersions"),
            UploadDays = Positive(xml.Child("AbortIncompleteMultipartUpload"), "DaysAfterInitiation"),
        });
    }

    private static LifecycleRule Validate(LifecycleRule rule)
    {
        bool selectsObjects = rule.Filter is not { Tags: [], LargerThan: null, SmallerThan: null };
        string? problem = rule switch
        {
            { Days: not null, Date: not null } => "has both Days and a Date",
            { NewerNoncurrentVersions: not null, NoncurrentDays: null } => "needs NoncurrentDays beside NewerNoncurrentVersions",
            { Days: null, Date: null, RemovesDeleteMarkers: null, NoncurrentDays: null, UploadDays: null } => "does nothing",
            { UploadDays: not null } when selectsObjects => "aborts uploads, so it cannot filter by tags or size",
            { RemovesDeleteMarkers: true, Filter.Tags: not [] } => "removes delete markers, so it cannot filter by tags",
            _ => null,
        };
        return problem is null ? rule : throw S3Exception.InvalidRequest($"The rule '{rule.Id}' {problem}.");
    }

    private static LifecycleFilter ReadFilter(XElement rule)
    {
        if (rule.Child("Filter") is not { } filter)
            return new LifecycleFilter(rule.Text("Prefix"), [], null, null, IsBarePrefix: true);

        // MinIO's clients send the conditions that they do not use as empty elements.
        XElement[] all = [.. filter.Elements().Concat(filter.Child("And")?.Elements() ?? []).Concat(rule.Children("Prefix"))];
        XElement used = new("Filter", all.Where(static condition => condition.Value.Length > 0));
        IEnumerable<KeyValuePair<string, int>> counts = used.Elements().CountBy(static condition => condition.Name.LocalName);
        if (counts.Any(static kind => kind is { Key: not "Tag", Value: > 1 }))
            throw S3Exception.MalformedXml("A rule may have only one Prefix, and one limit of each kind on the size.");

        string? prefix = used.Text("Prefix") ?? (filter.Child("Prefix") is null ? null : "");
        Tag[] tags = [.. used.Children("Tag").Select(TagDocument.ReadTag)];
        return new LifecycleFilter(prefix, tags, Size("ObjectSizeGreaterThan"), Size("ObjectSizeLessThan"), IsBarePrefix: false);

        long? Size(string name) => S3Request.ParseNumber(name, used.Text(name), 0, long.MaxValue);
    }

    private static int? Positive(XElement? parent, string name) => (int?)S3Request.ParseNumber(name, parent.Text(name), 1, int.MaxValue);

    private static DateTimeOffset? ReadMidnight(XElement? expiration) => expiration.Time("Date") switch
    {
        { TimeOfDay.Ticks: not 0 } =>
            throw S3Exception.InvalidValue("Date", expiration.Text("Date"), "midnight UTC, such as 2030-01-31T00:00:00Z"),
        var date => date,
    };

    private static XElement? Describe(LifecycleFilter filter)
    {
        XElement?[] all =
        [
            Field("Prefix", filter.Prefix), .. filter.Tags.Select(TagDocument.Describe),
            Field("ObjectSizeGreaterThan", filter.LargerThan), Field("ObjectSizeLessThan", filter.SmallerThan),
        ];
        return filter.IsBarePrefix ? Field("Prefix", filter.Prefix ?? "")
            : Element("Filter", all.OfType<XElement>().Count() > 1 ? Element("And", all) : all);
    }

    private static XElement? Group(string name, params XElement?[] fields) =>
        fields.OfType<XElement>().Any() ? Element(name, fields) : null;
}
