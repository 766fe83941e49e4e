using System.Security.Cryptography;
using System.Xml.Linq;
using Walrus.S3.Model;
using Walrus.S3.Protocol.Requests;
using static Walrus.S3.Protocol.Requests.S3Xml;
using static Walrus.S3.Protocol.Requests.XmlShape;

namespace Walrus.S3.Protocol.Documents;

/// <summary>Reads and writes a bucket's notification rules as XML. A webhook appears as a queue, as it does in MinIO.</summary>
internal static class NotificationDocument
{
    private const string Root = "NotificationConfiguration", Queue = "QueueConfiguration";
    private const int MaxRules = 100, MaxIdLength = 255;

    private static readonly (string Element, string Name)[] OtherDestinations =
    [
        ("TopicConfiguration", "notifications to a topic"), ("CloudFunctionConfiguration", "notifications to a function"),
        ("LambdaFunctionConfiguration", "notifications to a function"), ("EventBridgeConfiguration", "notifications to EventBridge"),
    ];

    private static readonly XmlShape Shape = One(Root, [
        Many(Queue, "Id", "Queue", Many("Event"), One("Filter", One("S3Key", Many("FilterRule", "Name", "Value")))),
        .. OtherDestinations.Select(static other => Unsupported(other.Element)),
    ]);

    /// <summary>Returns null for a configuration without rules, which turns notifications off.</summary>
    public static NotificationRule[]? Read(byte[] document)
    {
        XElement xml = Parse(document, Shape);
        if (Array.Find(OtherDestinations, other => xml.Child(other.Element) is not null).Name is { } destination)
            throw S3Exception.NotImplemented($"{destination}; use a {Queue} with a webhook such as {NotificationRule.ArnOf("NAME")}");

        XElement[] queues = [.. xml.Children(Queue)];
        if (queues.Length > MaxRules)
            throw S3Exception.InvalidArgument($"A notification configuration has at most {MaxRules} rules.");

        List<NotificationRule> rules = [];
        foreach (NotificationRule rule in queues.Select(ReadRule))
        {
            // Running `mc event add` again appends the same rule without an id.
            if (rule.Id.Length > 0 || !rules.Exists(earlier => IsSame(earlier, rule)))
                rules.Add(rule.Id.Length > 0 ? rule : rule with { Id = RandomNumberGenerator.GetHexString(24, lowercase: true) });
        }

        if (rules.CountBy(static rule => rule.Id).FirstOrDefault(static id => id.Value > 1).Key is { } repeated)
            throw S3Exception.InvalidArgument($"Two rules have the Id '{repeated}'.");
        return rules is [] ? null : [.. rules];
    }

    public static XElement Describe(NotificationRule[]? rules) => Element(Root, rules?.Select(static rule => Element(
        Queue,
        Field("Id", rule.Id),
        Field("Queue", rule.Arn),
        rule.Filter.Types.Select(static type => Field("Event", type)),
        Describe(rule.Filter))));

    private static XElement? Describe(EventFilter filter)
    {
        // MinIO's clients compare these names in lower case.
        (string Name, string Value)[] parts = [("prefix", filter.Prefix), ("suffix", filter.Suffix)];
        XElement[] rules =
        [
            .. from part in parts
               where part.Value.Length > 0
               select Element("FilterRule", Field("Name", part.Name), Field("Value", part.Value)),
        ];
        return rules is [] ? null : Element("Filter", Element("S3Key", rules));
    }

    private static bool IsSame(NotificationRule one, NotificationRule other) =>
        (one.Arn, one.Filter.Prefix, one.Filter.Suffix) == (other.Arn, other.Filter.Prefix, other.Filter.Suffix)
        && one.Filter.Types.SequenceEqual(other.Filter.Types);

    private static NotificationRule ReadRule(XElement xml)
    {
        string id = xml.Text("Id") ?? "";
        if (id.Length > MaxIdLength)
            throw S3Exception.InvalidArgument($"The Id of a rule has at most {MaxIdLength} characters.");

        // Any partition and region is accepted, because scripts for MinIO use arn:minio:sqs.
        string arn = xml.Text("Queue")?.Trim() ?? "";
        if (arn.Length > MaxIdLength || arn.Split(':') is not ["arn", _, "sqs", _, string target, "webhook"])
            throw S3Exception.InvalidValue("Queue", arn, $"the ARN of a webhook, such as {NotificationRule.ArnOf("NAME")}");

        string[] types = [.. xml.Children("Event").Select(static type => EventNames.RequireKnown(type.Value.Trim())).Distinct()];
        if (types is [])
            throw S3Exception.MalformedXml($"Every {Queue} needs an Event.");
        return new NotificationRule(id, arn, target, ReadFilter(xml.Child("Filter"), types));
    }

    private static EventFilter ReadFilter(XElement? xml, string[] types)
    {
        Dictionary<string, string> filter = [];
        foreach (XElement rule in xml.Child("S3Key").Children("FilterRule"))
        {
            string? name = rule.Text("Name")?.Trim().ToLowerInvariant();
            if (name is not ("prefix" or "suffix"))
                throw S3Exception.InvalidValue("Name", rule.Text("Name"), "prefix or suffix");
            if (!filter.TryAdd(name, S3Request.RequireKeyLength(rule.Text("Value") ?? "")))
                throw S3Exception.InvalidArgument($"A filter can have only one {name}.");
        }

        return new EventFilter(types, filter.GetValueOrDefault("prefix", ""), filter.GetValueOrDefault("suffix", ""));
    }
}
