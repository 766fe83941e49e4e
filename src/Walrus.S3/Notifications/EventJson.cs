using System.Buffers;
using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using Walrus.S3.Access;
using Walrus.S3.Catalog;
using Walrus.S3.Model;

namespace Walrus.S3.Notifications;

/// <summary>Writes events in the JSON format of Amazon S3, with the fields that MinIO adds to it.</summary>
internal static class EventJson
{
    private const string NamePrefix = "s3:", MetadataPrefix = "x-amz-meta-", UnknownAddress = "0.0.0.0";
    private const string AmazonSource = "aws:s3", MinioSource = "minio:s3";

    private static readonly JsonWriterOptions Options = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>The line that keeps a listener's connection alive. <c>mc</c> would treat a blank line as an error.</summary>
    public static ReadOnlySpan<byte> Ping => "{\"Records\":[]}\n"u8;

    /// <summary>Returns the body of a webhook request. The object key in the event record is URL-encoded like a form field.</summary>
    public static ReadOnlyMemory<byte> ForWebhook(StoredEvent stored, string region, WebhookFormat format)
    {
        ObjectEvent change = stored.Event;
        bool isMinio = format == WebhookFormat.Minio;
        string name = isMinio ? EventNames.InMinio(change.Name) : change.Name;
        string key = Uri.EscapeDataString(change.Key).Replace("%20", "+", StringComparison.Ordinal);
        ObjectEvent shown = isMinio
            ? change with { Name = name, Key = key }
            : change with { Name = name[NamePrefix.Length..], Key = key.Replace("%2F", "/", StringComparison.Ordinal) };

        ArrayBufferWriter<byte> body = new(1024);
        using Utf8JsonWriter json = new(body, Options);
        json.WriteStartObject();
        WriteRecords(json, stored.Sequence, shown, region, isMinio ? MinioSource : AmazonSource);
        json.WriteString("EventName", name);
        json.WriteString("Key", $"{change.Bucket}/{change.Key}");
        json.WriteEndObject();
        json.Flush();
        return body.WrittenMemory;
    }

    /// <summary>Writes one line for a listener. The event's name keeps its prefix, and the key is not encoded.</summary>
    public static void WriteLine(IBufferWriter<byte> output, StoredEvent stored, string region)
    {
        using (Utf8JsonWriter json = new(output, Options))
        {
            json.WriteStartObject();
            WriteRecords(json, stored.Sequence, stored.Event, region, AmazonSource);
            json.WriteEndObject();
        }

        output.Write("\n"u8);
    }

    public static string SequencerOf(long sequence) => sequence.ToString("X16", CultureInfo.InvariantCulture);

    private static void WriteRecords(Utf8JsonWriter json, long sequence, ObjectEvent change, string region, string source)
    {
        bool isLifecycle = change.RequestId is null;
        string address = change.Address ?? (isLifecycle ? EventOrigin.Service : UnknownAddress);
        json.WriteStartArray("Records");
        json.WriteStartObject();
        json.WriteString("eventVersion", isLifecycle ? "2.3" : "2.1");
        json.WriteString("eventSource", source);
        json.WriteString("awsRegion", region);
        json.WriteString("eventTime", change.Time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture));
        json.WriteString("eventName", change.Name);
        WriteStrings(json, "userIdentity", ("principalId", change.User ?? "Anonymous"));
        WriteStrings(json, "requestParameters", ("sourceIPAddress", address));
        WriteStrings(json, "responseElements", ("x-amz-request-id", change.RequestId ?? SequencerOf(sequence)), ("x-amz-id-2", "walrus"));
        WriteSubject(json, sequence, change);
        WriteStrings(json, "source", ("host", change.Address ?? ""), ("port", ""), ("userAgent", change.UserAgent ?? ""));
        json.WriteEndObject();
        json.WriteEndArray();
    }

    private static void WriteSubject(Utf8JsonWriter json, long sequence, ObjectEvent change)
    {
        json.WriteStartObject("s3");
        json.WriteString("s3SchemaVersion", "1.0");
        json.WriteString("configurationId", change.Rule ?? "Listener");

        json.WriteStartObject("bucket");
        json.WriteString("name", change.Bucket);
        WriteStrings(json, "ownerIdentity", ("principalId", change.Owner));
        json.WriteString("arn", BucketPolicy.ArnPrefix + change.Bucket);
        json.WriteEndObject();

        json.WriteStartObject("object");
        json.WriteString("key", change.Key);
        if (change.Size is { } size)
            json.WriteNumber("size", size);
        if (change.ETag is not null)
            json.WriteString("eTag", change.ETag);
        if (change.Version is not null)
            json.WriteString("versionId", change.Version);
        json.WriteString("sequencer", SequencerOf(sequence));
        if (change.Metadata is not null)
            WriteMetadata(json, change.Metadata);
        json.WriteEndObject();
        json.WriteEndObject();
    }

    private static void WriteMetadata(Utf8JsonWriter json, Dictionary<string, string> metadata)
    {
        if (metadata.TryGetValue("content-type", out string? type))
            json.WriteString("contentType", type);
        WriteStrings(json, "userMetadata", [.. metadata.Select(static header => (SpellAsInMinio(header.Key), header.Value))]);
    }

    /// <summary>
    /// Returns a header name as MinIO spells it: standard headers in lowercase, and user metadata as in <c>X-Amz-Meta-Owner</c>.
    /// </summary>
    private static string SpellAsInMinio(string header) => header.StartsWith(MetadataPrefix, StringComparison.Ordinal)
        ? string.Concat(header.Select((letter, index) => index == 0 || header[index - 1] == '-' ? char.ToUpperInvariant(letter) : letter))
        : header;

    private static void WriteStrings(Utf8JsonWriter json, string name, params ReadOnlySpan<(string Name, string Value)> properties)
    {
        json.WriteStartObject(name);
        foreach ((string property, string value) in properties)
            json.WriteString(property, value);
        json.WriteEndObject();
    }
}
