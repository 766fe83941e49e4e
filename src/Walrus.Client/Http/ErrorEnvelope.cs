using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json;

namespace Walrus.Client.Http;

/// <summary>
/// An error response in the JSON format that all Walrus services share. The HTTP status code is derived from <paramref name="Status"/>, so
/// the two always agree.
/// </summary>
/// <param name="Status">The error category.</param>
/// <param name="Reason">The code that clients switch on, such as <c>BLOB_NOT_FOUND</c>.</param>
/// <param name="Domain">The service that raised the error, from <see cref="ErrorDomains"/>.</param>
/// <param name="Message">A human-readable message.</param>
internal sealed record ErrorEnvelope(ErrorStatus Status, string Reason, string Domain, string Message)
{
    /// <summary>The reason code for unexpected failures.</summary>
    public const string InternalReason = "INTERNAL_ERROR";

    /// <summary>Additional details by name. Usually empty.</summary>
    public ImmutableSortedDictionary<string, string> Metadata { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>The id of the failure's log entry. Only unexpected failures have one.</summary>
    public string? TraceId { get; init; }

    /// <summary>The HTTP status code of the response.</summary>
    public int HttpCode => Status.HttpCode();

    /// <summary>Creates the error for an unexpected failure. It reveals no internal details, only the id of the log entry.</summary>
    public static ErrorEnvelope Internal(string traceId) =>
        new(ErrorStatus.Internal, InternalReason, ErrorDomains.Global, "an internal server error occurred") { TraceId = traceId };

    /// <summary>Serializes the envelope as compact JSON.</summary>
    public byte[] ToJsonUtf8() => WalrusJson.ToUtf8(writer =>
    {
        writer.WriteStartObject();
        writer.WriteStartObject("error"u8);
        writer.WriteString("status"u8, Status.WireName());
        writer.WriteNumber("code"u8, HttpCode);
        writer.WriteString("message"u8, Message);
        writer.WriteStartArray("details"u8);
        WriteErrorInfo(writer);
        WriteDebugInfo(writer);
        writer.WriteEndArray();
        writer.WriteEndObject();
        writer.WriteEndObject();
    });

    private void WriteErrorInfo(Utf8JsonWriter writer)
    {
        writer.WriteStartObject();
        writer.WriteString("@type"u8, "ErrorInfo"u8);
        writer.WriteString("reason"u8, Reason);
        writer.WriteString("domain"u8, Domain);
        writer.WriteStartObject("metadata"u8);
        foreach ((string name, string value) in Metadata)
            writer.WriteString(name, value);
        writer.WriteEndObject();
        writer.WriteEndObject();
    }

    private void WriteDebugInfo(Utf8JsonWriter writer)
    {
        if (TraceId is null)
            return;
        writer.WriteStartObject();
        writer.WriteString("@type"u8, "DebugInfo"u8);
        writer.WriteStartArray("stackEntries"u8);
        writer.WriteEndArray();
        writer.WriteString("detail"u8, $"TraceID: {TraceId}");
        writer.WriteEndObject();
    }

    /// <summary>
    /// Parses the body of a response that had the status <paramref name="httpCode"/>. Returns false if the body is not a consistent
    /// envelope, in which case only the HTTP status can be trusted.
    /// </summary>
    public static bool TryParse(ReadOnlyMemory<byte> body, int httpCode, [NotNullWhen(true)] out ErrorEnvelope? envelope)
    {
        try
        {
            using JsonDocument document = JsonDocument.Parse(body);
            return ErrorEnvelopeReader.TryRead(document.RootElement, httpCode, out envelope);
        }
        catch (Exception ex) when (ex is JsonException or InvalidOperationException)
        {
            // Errors raised before a handler runs are plain text (HTTP API 2.2), and JSON strings may contain invalid Unicode.
            envelope = null;
            return false;
        }
    }
}

/// <summary>Reads an <see cref="ErrorEnvelope"/> from untrusted JSON.</summary>
internal static class ErrorEnvelopeReader
{
    private const string TracePrefix = "TraceID: ";

    public static bool TryRead(JsonElement root, int httpCode, [NotNullWhen(true)] out ErrorEnvelope? envelope)
    {
        envelope = null;
        if (!root.TryMember("error", out JsonElement error)
            || !error.TryText("status", out string? name) || !ErrorStatusTable.TryParse(name, out ErrorStatus status)
            || !error.TryMember("code", out JsonElement code) || code.ValueKind != JsonValueKind.Number
            || !code.TryGetInt32(out int number) || number != httpCode || number != status.HttpCode()
            || !error.TryText("message", out string? message)
            || !error.TryMember("details", out JsonElement details) || details.ValueKind != JsonValueKind.Array
            || details.GetArrayLength() == 0
            || !details[0].TryText("reason", out string? reason) || !details[0].TryText("domain", out string? domain))
            return false;
        envelope = new ErrorEnvelope(status, reason, domain, message)
        {
            Metadata = ReadMetadata(details[0]),
            TraceId = ReadTraceId(details),
        };
        return true;
    }

    private static ImmutableSortedDictionary<string, string> ReadMetadata(JsonElement info)
    {
        var metadata = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        if (info.TryMember("metadata", out JsonElement entries) && entries.ValueKind == JsonValueKind.Object)
        {
            foreach (JsonProperty entry in entries.EnumerateObject())
            {
                if (entry.Value.ValueKind == JsonValueKind.String)
                    metadata[entry.Name] = entry.Value.GetString()!;
            }
        }

        return metadata.ToImmutable();
    }

    private static string? ReadTraceId(JsonElement details)
    {
        foreach (JsonElement detail in details.EnumerateArray())
        {
            if (detail.TryText("detail", out string? text) && text.StartsWith(TracePrefix, StringComparison.Ordinal))
                return text[TracePrefix.Length..];
        }

        return null;
    }
}
