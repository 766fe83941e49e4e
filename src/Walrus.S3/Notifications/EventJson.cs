using System.Buffers;
using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using Walrus.S3.Access;
using Walrus.S3.Catalog;
using Walrus.S3.Model;

namespace Walrus.S3.Notifications;

/// <summary>Writes events in the JSON format of Amazon S3, or in the dialect of MinIO's listening call.</summary>
internal static class EventJson
{
    private const string NamePrefix = "s3:", UnknownAddress = "0.0.0.0";

    private static readonly JsonWriterOptions Options = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>The line that keeps a listener's connection alive. <c>mc</c> would treat a blank line as an error.</summary>
    public static ReadOnlySpan<byte> KeepAlive => "{\"Records\":[]}\n"u8;

    /// <summary>Returns the body of a webhook request, in which the key is encoded like a form field.</summary>
    public static ReadOnlyMemory<byte> ForWebhook(StoredEvent stored, string region)
    {
        ArrayBufferWriter<byte> body = new(1024);
        string key = Uri.EscapeDataString(stored.Event.Key)
            .Replace("%2F", "/", StringComparison.Ordinal).Replace("%20", "+", StringComparison.Ordinal);
        Write(body, stored.Sequence, stored.Event with { Name = stored.Event.Name[NamePrefix.Length..], Key = key }, region, false);
        return body.WrittenMemory;
    }

    /// <summary>Writes one line for a listener. The event's name keeps its prefix, and the key is not encoded.</summary>
    public static void WriteLine(IBufferWriter<byte> output, StoredEvent stored, string region)
    {
        Write(output, stored.Sequence, stored.Event, region, withSource: true);
        output.Write("\n"u8);
    }

    public static string SequencerOf(long sequence) => sequence.ToString("X16", CultureInfo.InvariantCulture);

    private static void Write(IBufferWriter<byte> output, long sequence, ObjectEvent change, string region, bool withSource)
    {
        bool isLifecycle = change.RequestId is null;
        string address = change.Address ?? (isLifecycle ? EventOrigin.Service : UnknownAddress);
        using Utf8JsonWriter json = new(output, Options);
        json.WriteStartObject();
        json.WriteStartArray("Records");
        json.WriteStartObject();
        json.WriteString("eventVersion", isLifecycle ? "2.3" : "2.1");
        json.WriteString("eventSource", "aws:s3");
        json.WriteString("awsRegion", region);
        json.WriteString("eventTime", change.Time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture));
        json.WriteString("eventName", change.Name);
        WriteStrings(json, "userIdentity", ("principalId", change.User ?? "Anonymous"));
        WriteStrings(json, "requestParameters", ("sourceIPAddress", address));
        WriteStrings(json, "responseElements", ("x-amz-request-id", change.RequestId ?? SequencerOf(sequence)), ("x-amz-id-2", "walrus"));
        WriteSubject(json, sequence, change);
        if (withSource)
            WriteStrings(json, "source", ("host", change.Address ?? ""), ("port", ""), ("userAgent", change.UserAgent ?? ""));
        json.WriteEndObject();
        json.WriteEndArray();
        json.WriteEndObject();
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
        json.WriteEndObject();
        json.WriteEndObject();
    }

    private static void WriteStrings(Utf8JsonWriter json, string name, params ReadOnlySpan<(string Name, string Value)> properties)
    {
        json.WriteStartObject(name);
        foreach ((string property, string value) in properties)
            json.WriteString(property, value);
        json.WriteEndObject();
    }
}
