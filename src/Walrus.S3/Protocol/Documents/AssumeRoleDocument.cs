using System.Globalization;
using System.Text;
using System.Xml.Linq;
using Walrus.Client.Text;
using Walrus.S3.Access;
using Walrus.S3.Protocol.Requests;

namespace Walrus.S3.Protocol.Documents;

/// <summary>What a call of <c>AssumeRole</c> asks for.</summary>
internal sealed record SessionOrder(TimeSpan Duration, string? Name, string? Policy);

/// <summary>Reads and writes the messages of STS, which takes a URL-encoded form and has its own XML.</summary>
internal static class AssumeRoleDocument
{
    public const string Action = "AssumeRole";

    private const string Version = "2011-06-15";
    private const int MinSeconds = 900, DefaultSeconds = 3600, MaxSeconds = 12 * 3600, MaxPolicyBytes = 2048, MaxNameLength = 64;

    private static readonly XNamespace Namespace = $"https://sts.amazonaws.com/doc/{Version}/";

    // There are no roles, so RoleArn and ExternalId mean nothing, as in MinIO. Amazon's SDKs insist on sending the first.
    private static readonly string[] Known = ["Action", "Version", "DurationSeconds", "Policy", "RoleSessionName", "RoleArn", "ExternalId"];

    /// <summary>Reads the parameters from the body and the query.</summary>
    /// <exception cref="S3Exception">They are malformed, or ask for another action.</exception>
    public static Dictionary<string, string> ReadParameters(S3Request request)
    {
        Dictionary<string, string> parameters = ParseBody(request.Document);
        foreach ((string name, string value) in request.Query)
        {
            if (!parameters.TryAdd(name, value))
                throw Invalid($"The parameter '{name}' is in both the query and the body.");
        }

        return parameters.GetValueOrDefault("Action") == Action
            ? parameters
            : throw S3Exception.NotImplemented($"IAM, or any action of STS but {Action}");
    }

    public static SessionOrder ReadOrder(Dictionary<string, string> parameters)
    {
        if (parameters.GetValueOrDefault("Version") != Version)
            throw Invalid($"The parameter Version must be {Version}.");

        // Ignoring a parameter such as PolicyArns would give the session more rights than its caller wants. SDKs send empty lists as "".
        if (parameters.Keys.Except(Known).FirstOrDefault(name => parameters[name] != "") is { } unknown)
            throw Invalid($"This server does not support the parameter '{unknown}'. Limit the session with Policy.");
        return new SessionOrder(
            ReadDuration(parameters.GetValueOrDefault("DurationSeconds")),
            parameters.TryGetValue("RoleSessionName", out string? name) ? RequireName(name) : null,
            parameters.TryGetValue("Policy", out string? policy) ? RequirePolicy(policy) : null);
    }

    public static XElement Write(SessionCredentials credentials, string requestId)
    {
        KeySession session = credentials.Session;
        string name = session.Name ?? session.AccessKey;
        XElement result = Element(
            "AssumeRoleResult",
            Element(
                "Credentials",
                Element("AccessKeyId", session.AccessKey), Element("SecretAccessKey", credentials.SecretKey),
                Element("SessionToken", credentials.Token), Element("Expiration", S3Xml.Format(session.Expires))),
            Element(
                "AssumedRoleUser",
                Element("AssumedRoleId", $"{session.Parent}:{name}"),
                Element("Arn", $"arn:aws:sts:::assumed-role/{session.Parent}/{name}")));
        return Element("AssumeRoleResponse", result, Element("ResponseMetadata", Element("RequestId", requestId)));
    }

    public static XElement WriteError(S3Exception error, string requestId) => Element(
        "ErrorResponse",
        Element(
            "Error",
            Element("Type", error.Status < 500 ? "Sender" : "Receiver"), Element("Code", error.Code),
            Element("Message", error.Message.Visible())),
        Element("RequestId", requestId));

    private static XElement Element(string name, params object[] content) => new(Namespace + name, content);

    private static S3Exception Invalid(string message) => new(400, "ValidationError", message);

    private static Dictionary<string, string> ParseBody(byte[] body)
    {
        try
        {
            return S3Request.ParseQuery(Encoding.UTF8.GetString(body));
        }
        catch (S3Exception)
        {
            // The original message quotes the body, which may hold another service's token.
            throw Invalid("The body must be a URL-encoded form in UTF-8 that has each parameter once.");
        }
    }

    private static TimeSpan ReadDuration(string? text)
    {
        int seconds = DefaultSeconds;
        bool isNumber = text is null || int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out seconds);
        return isNumber && seconds is >= MinSeconds and <= MaxSeconds
            ? TimeSpan.FromSeconds(seconds)
            : throw Invalid($"DurationSeconds must be from {MinSeconds} to {MaxSeconds}, which is 15 minutes to 12 hours.");
    }

    private static string RequireName(string name) => name.Length is >= 2 and <= MaxNameLength
        && name.All(static letter => char.IsAsciiLetterOrDigit(letter) || "_+=,.@-".Contains(letter, StringComparison.Ordinal))
        ? name
        : throw Invalid($"RoleSessionName must have 2 to {MaxNameLength} ASCII letters, digits or characters of _+=,.@-");

    private static string RequirePolicy(string text)
    {
        if (Encoding.UTF8.GetByteCount(text) > MaxPolicyBytes)
            throw new S3Exception(400, "PackedPolicyTooLarge", $"A session's policy may have {MaxPolicyBytes} bytes at most.");
        try
        {
            _ = new KeyPolicy(text);
            return text;
        }
        catch (S3Exception exception)
        {
            throw new S3Exception(400, "MalformedPolicyDocument", exception.Message);
        }
    }
}
