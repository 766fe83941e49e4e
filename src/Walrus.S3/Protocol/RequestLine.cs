using System.Buffers;
using System.Diagnostics;
using System.Net;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Walrus.S3.Protocol.Requests;

namespace Walrus.S3.Protocol;

/// <summary>How a request has ended.</summary>
/// <param name="Request">The request, or null if its URL was refused.</param>
/// <param name="Error">The refusal, or null if the request succeeded, failed unforeseen or lost its client.</param>
internal sealed record RequestOutcome(
    HttpContext Http, S3Request? Request, string Operation, int Status, S3Exception? Error, TimeSpan Duration, long SentBytes)
{
    public long ReceivedBytes => Request?.ReceivedBytes ?? 0;

    /// <summary>What the request concerns. The route that deletes a version has its bucket in the path, and its key in the query.</summary>
    public (string? Bucket, string? Key) Subject => Operation == S3Routes.DeleteVersion
        ? (Request!.Key.Split('/')[1], Request.Parameter("key"))
        : (Request?.BucketName, Request?.Key);
}

/// <summary>A line of the request log. It has no query and no header, because those contain signatures.</summary>
internal sealed record RequestLine(RequestOutcome Outcome, DateTimeOffset Time, IPAddress? Address, string? AccessKey)
{
    public byte[] Format()
    {
        ArrayBufferWriter<byte> line = new(512);
        using (Utf8JsonWriter json = new(line))
        {
            json.WriteStartObject();
            WriteSender(json);
            WriteRequest(json);
            WriteAnswer(json);
            json.WriteEndObject();
        }

        line.Write("\n"u8);
        return line.WrittenSpan.ToArray();
    }

    private void WriteSender(Utf8JsonWriter json)
    {
        json.WriteString("time", Time);
        Write(json, "id", Outcome.Http.TraceIdentifier);
        Write(json, "trace", Activity.Current is { Recorded: true } span ? span.TraceId.ToHexString() : null);
        Write(json, "address", Address?.ToString());
        Write(json, "accessKey", AccessKey);
        Write(json, "keyName", Outcome.Request?.Caller.Key?.Name);
        Write(json, "session", Outcome.Request?.Session?.AccessKey);
        Write(json, "sessionName", Outcome.Request?.Session?.Name);
    }

    private void WriteRequest(Utf8JsonWriter json)
    {
        Write(json, "operation", Outcome.Operation);
        if (Outcome.Request is not { } request)
        {
            Write(json, "method", Outcome.Http.Request.Method);
            Write(json, "host", Outcome.Http.Request.Headers.Host);
            Write(json, "path", Outcome.Http.Request.Path.ToUriComponent());
            return;
        }

        (string? bucket, string? key) = Outcome.Subject;
        Write(json, "action", request.Action?.ToString());
        Write(json, "bucket", bucket);
        Write(json, "key", key);
        Write(json, "version", request.Version);
        if (FindSource(request) is { } source)
            WriteSource(json, source);
        if (request.Deletions is { } deletions)
            WriteDeletions(json, deletions.Entries);
    }

    private void WriteAnswer(Utf8JsonWriter json)
    {
        json.WriteNumber("status", Outcome.Status);
        Write(json, "error", Outcome.Error?.Code);

        // The message about a URL that cannot be decoded may quote its query.
        bool mayQuoteQuery = Outcome is { Request: null, Error.Code: "InvalidURI" };
        Write(json, "reason", mayQuoteQuery ? "The URL is not percent-encoded UTF-8, or contains a zero byte." : Outcome.Error?.Message);
        json.WriteNumber("received", Outcome.ReceivedBytes);
        json.WriteNumber("sent", Outcome.SentBytes);
        json.WriteNumber("ms", (long)Outcome.Duration.TotalMilliseconds);
    }

    /// <summary>Returns the version that a copy has found, or else what it has asked for.</summary>
    private CopyName? FindSource(S3Request request)
    {
        if (request.Source is { } source)
            return source.Name with { Version = source.Found?.Summary.Version ?? source.Name.Version };
        if (Outcome.Operation is not ("CopyObject" or "UploadPartCopy"))
            return null;
        try
        {
            return CopyName.Read(request)[0];
        }
        catch (S3Exception)
        {
            // The header names no object. The request has been refused, and its line says why.
            return null;
        }
    }

    private static void WriteSource(Utf8JsonWriter json, CopyName source)
    {
        json.WriteStartObject("source");
        Write(json, "bucket", source.Bucket);
        Write(json, "key", source.Key);
        Write(json, "version", source.Version);
        json.WriteEndObject();
    }

    private static void WriteDeletions(Utf8JsonWriter json, Deletion[] deletions)
    {
        json.WriteStartArray("deletions");
        foreach (Deletion deletion in deletions)
        {
            json.WriteStartObject();
            json.WriteString("key", deletion.Key);
            Write(json, "version", deletion.Version);
            Write(json, "outcome", NameOutcome(deletion));
            Write(json, "error", deletion.Refusal?.Code);
            Write(json, "reason", deletion.Refusal?.Message);
            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteNumber("refused", deletions.Count(static deletion => deletion.Refusal is not null));
    }

    private static string NameOutcome(Deletion deletion) => deletion switch
    {
        { Refusal: not null } => "refused",
        { IsCommitted: true } => "deleted",
        _ => "unknown",
    };

    private static void Write(Utf8JsonWriter json, string name, string? value)
    {
        if (!string.IsNullOrEmpty(value))
            json.WriteString(name, value);
    }
}
