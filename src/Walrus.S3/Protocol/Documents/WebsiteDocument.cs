using System.Xml.Linq;
using Walrus.S3.Model;
using Walrus.S3.Protocol.Requests;
using static Walrus.S3.Protocol.Requests.S3Xml;
using static Walrus.S3.Protocol.Requests.XmlShape;

namespace Walrus.S3.Protocol.Documents;

/// <summary>Reads and writes a bucket's website configuration as XML.</summary>
internal static class WebsiteDocument
{
    private const int MaxRules = 50;

    private static readonly XmlShape Shape = One(
        "WebsiteConfiguration",
        One("IndexDocument", "Suffix"),
        One("ErrorDocument", "Key"),
        One("RedirectAllRequestsTo", "HostName", "Protocol"),
        One("RoutingRules", Many(
            "RoutingRule",
            One("Condition", "KeyPrefixEquals", "HttpErrorCodeReturnedEquals"),
            One("Redirect", "HostName", "Protocol", "HttpRedirectCode", "ReplaceKeyPrefixWith", "ReplaceKeyWith"))));

    public static WebsiteSettings Read(byte[] document)
    {
        XElement root = Parse(document, Shape);
        if (root.Child("RedirectAllRequestsTo") is { } all)
        {
            return root.Elements().Count() == 1 && ReadRedirect(all, condition: null) is { Host: not null } redirect
                ? new WebsiteSettings { RedirectAll = redirect }
                : throw S3Exception.InvalidArgument("RedirectAllRequestsTo needs a HostName, and cannot be combined with other settings.");
        }

        if (root.Child("IndexDocument").Text("Suffix") is not { Length: > 0 } index || index.Contains('/', StringComparison.Ordinal))
            throw S3Exception.InvalidArgument("A website needs an IndexDocument whose Suffix is not empty and has no slash.");
        if (root.Child("ErrorDocument") is { } error && string.IsNullOrEmpty(error.Text("Key")))
            throw S3Exception.InvalidArgument("An ErrorDocument needs a Key.");

        RoutingRule[]? rules = root.Child("RoutingRules")?.Children("RoutingRule").Select(ReadRule).ToArray();
        return rules is null or { Length: >= 1 and <= MaxRules }
            ? new WebsiteSettings { Index = index, ErrorKey = root.Child("ErrorDocument").Text("Key"), Rules = rules }
            : throw S3Exception.MalformedXml($"RoutingRules has 1 to {MaxRules} rules.");
    }

    public static XElement Describe(WebsiteSettings website) => Element(
        "WebsiteConfiguration",
        website.RedirectAll is { } all
            ? Element("RedirectAllRequestsTo", Field("HostName", all.Host), Field("Protocol", all.Protocol))
            : null,
        website.Index is null ? null : Element("IndexDocument", Field("Suffix", website.Index)),
        website.ErrorKey is null ? null : Element("ErrorDocument", Field("Key", website.ErrorKey)),
        website.Rules is null ? null : Element("RoutingRules", website.Rules.Select(Describe)));

    private static XElement Describe(RoutingRule rule) => Element(
        "RoutingRule",
        rule is { Prefix: null, Error: null }
            ? null
            : Element("Condition", Field("HttpErrorCodeReturnedEquals", rule.Error), Field("KeyPrefixEquals", rule.Prefix)),
        Element(
            "Redirect", Field("HostName", rule.Host), Field("HttpRedirectCode", rule.Status), Field("Protocol", rule.Protocol),
            Field("ReplaceKeyPrefixWith", rule.NewPrefix), Field("ReplaceKeyWith", rule.NewKey)));

    private static RoutingRule ReadRule(XElement xml)
    {
        XElement? condition = xml.Child("Condition"), redirect = xml.Child("Redirect");
        return redirect is { HasElements: true } && condition is null or { HasElements: true }
            ? ReadRedirect(redirect, condition)
            : throw S3Exception.InvalidRequest("A RoutingRule needs a Redirect, and neither that nor its Condition may be empty.");
    }

    private static RoutingRule ReadRedirect(XElement redirect, XElement? condition)
    {
        RoutingRule rule = new(
            condition.Text("KeyPrefixEquals"), condition.Number("HttpErrorCodeReturnedEquals"),
            redirect.Text("Protocol"), redirect.Text("HostName"),
            redirect.Text("ReplaceKeyPrefixWith"), redirect.Text("ReplaceKeyWith"), redirect.Number("HttpRedirectCode"));
        string? fault = rule switch
        {
            { NewPrefix: not null, NewKey: not null } => "Set only one of ReplaceKeyPrefixWith and ReplaceKeyWith.",
            { Protocol: not (null or "http" or "https") } => $"Invalid Protocol '{rule.Protocol}': expected http or https.",
            { Host: { } host } when host.Length == 0 || host.AsSpan().ContainsAnyExceptInRange('!', '~') => $"Invalid HostName '{host}'.",
            { Status: not (null or 301 or 302 or 303 or 307 or 308) } =>
                $"Invalid HttpRedirectCode {rule.Status}: expected 301, 302, 303, 307 or 308.",
            { Error: < 400 or > 599 } => $"Invalid HttpErrorCodeReturnedEquals {rule.Error}: expected 400 to 599.",
            _ => null,
        };
        return fault is null ? rule : throw S3Exception.InvalidRequest(fault);
    }
}
