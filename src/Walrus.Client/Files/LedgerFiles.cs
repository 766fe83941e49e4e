using System.Text.Json;
using Walrus.Client.Auditing;
using Walrus.Client.S3;
using Walrus.Client.Text;
using Walrus.Core;
using Walrus.Core.Bcs;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Proofs;

namespace Walrus.Client.Files;

/// <summary>Thrown when a file does not have the expected content.</summary>
/// <param name="predicate">A sentence without its subject, such as "is not a genesis."</param>
/// <param name="advice">How to get the right file.</param>
internal sealed class WrongFileException(string predicate, string advice) : Exception(predicate)
{
    public string Advice => advice;
}

/// <summary>
/// Reads the files that users download from a network and share. The server, the CLI and the client all use it. JSON is decoded by
/// <see cref="TextFile"/>. Every method throws <see cref="WrongFileException"/> for unexpected content.
/// </summary>
internal static class LedgerFiles
{
    /// <summary>Reads either the binary format or the JSON that a gateway serves.</summary>
    public static Genesis ReadGenesis(ReadOnlyMemory<byte> file) => ReadBcs<Genesis>(file, "genesis");

    /// <inheritdoc cref="ReadGenesis"/>
    public static AvailabilityProof ReadProof(ReadOnlyMemory<byte> file) => ReadBcs<AvailabilityProof>(file, "proof");

    public static ChallengeTranscript ReadTranscript(ReadOnlyMemory<byte> file)
    {
        try
        {
            return ChallengeTranscript.Parse(file);
        }
        catch (JsonException exception)
        {
            string place = exception.LineNumber is { } line ? $" in line {line + 1}" : "";
            throw Refuse(file, $"is not a transcript, or it is damaged{place}.", "Fetch it from a gateway: GET /v1/challenges/EPOCH.");
        }
    }

    public static S3ReceiptBody ReadReceipt(ReadOnlyMemory<byte> file) => TryParseReceipt(file) switch
    {
        { Format: > S3ReceiptBody.CurrentFormat and int format } =>
            throw new WrongFileException($"is a receipt of the format {format}.", "Check it with a newer release."),
        { Format: S3ReceiptBody.CurrentFormat, Blobs: not null, Records.Length: > 0, Proofs: not null } receipt => receipt,
        _ => throw Refuse(file, "is not a receipt.", "`walrus s3 receipt` writes one."),
    };

    private static T ReadBcs<T>(ReadOnlyMemory<byte> file, string name) where T : IBcs<T>
    {
        // Detect text by the absence of zero bytes, which the numbers in the binary ledger format always contain.
        string text = TextFile.Decode(file.Span);
        bool isText = text.Length > 0 && !text.Contains('\0', StringComparison.Ordinal);
        bool isJson = isText && text.AsSpan().TrimStart() is ['{', ..];
        try
        {
            return BcsFormat.FromBytes<T>(isJson ? ReadField(text, name) : file.Span);
        }
        catch (Exception ex) when (ex is JsonException or FormatException or ProtocolException or LedgerException)
        {
            // For plain text, the decoder would report the first letter as an unknown version, so omit its message.
            string detail = isText && !isJson ? "." : $", or it is damaged: {ex.Message}";
            throw Refuse(file, $"is not a {name}{detail}", $"Fetch the {name} from the ledger API of a gateway.");
        }
    }

    private static byte[] ReadField(string json, string name)
    {
        using JsonDocument document = JsonDocument.Parse(json);
        return document.RootElement.TryGetProperty(name, out JsonElement text)
            && text.ValueKind == JsonValueKind.String && text.TryGetBytesFromBase64(out byte[]? value)
            ? value
            : throw new FormatException($"the JSON has no \"{name}\" in base64");
    }

    private static S3ReceiptBody? TryParseReceipt(ReadOnlyMemory<byte> file)
    {
        try
        {
            return JsonSerializer.Deserialize(TextFile.Decode(file.Span), S3Json.Default.S3ReceiptBody);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>
    /// Creates the exception for a wrong file. If the file is a gateway's error response, for example one that curl saved, the exception
    /// reports that error.
    /// </summary>
    private static WrongFileException Refuse(ReadOnlyMemory<byte> file, string predicate, string advice) => FindError(file) is { } message
        ? new WrongFileException($"contains a gateway error: {message}", "Correct the request, then fetch the file again.")
        : new WrongFileException(predicate, advice);

    private static string? FindError(ReadOnlyMemory<byte> file)
    {
        try
        {
            using JsonDocument json = JsonDocument.Parse(TextFile.Decode(file.Span));
            return json.RootElement.GetProperty("error").GetProperty("message").GetString();
        }
        catch (Exception ex) when (ex is JsonException or InvalidOperationException or KeyNotFoundException)
        {
            return null;
        }
    }
}
