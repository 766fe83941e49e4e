using System.Text.Json;
using Walrus.Core.Bcs;

namespace Walrus.Cli.Verification;

/// <summary>Files with the bytes of the ledger format, or with JSON that holds them in base64, as the ledger API answers it.</summary>
internal static class EvidenceFiles
{
    private const int BytesMax = 256 << 20;

    /// <summary>The value in a file, or under <paramref name="name"/> in a file of JSON.</summary>
    /// <exception cref="CommandFailedException">The file does not exist, or holds something else.</exception>
    public static T Read<T>(string path, string name) where T : IBcs<T>
    {
        if (!File.Exists(path))
            throw new CommandFailedException($"There is no file '{path}'.", "Check the path.");
        if (new FileInfo(path).Length > BytesMax)
            throw new CommandFailedException($"'{path}' is too large for a {name}.", $"The limit is {BytesMax >> 20} MiB.");
        byte[] bytes = File.ReadAllBytes(path);
        try
        {
            return BcsFormat.FromBytes<T>(bytes is [(byte)'{', ..] ? FromJson(bytes, name) : bytes);
        }
        catch (Exception damaged) when (damaged is JsonException or FormatException or Core.ProtocolException)
        {
            // The decoder's complaint about plain text would be about a version that the first letter happens to spell.
            string detail = damaged is Core.ProtocolException && IsText(bytes) ? "." : $", or it is damaged: {damaged.Message}";
            throw SavedRefusal.Find(path, bytes)
                ?? new CommandFailedException($"'{path}' is not a {name}{detail}", $"Fetch the {name} from the ledger API of a gateway.");
        }
    }

    // The numbers of the ledger format always include zero bytes, text never does.
    private static bool IsText(ReadOnlySpan<byte> bytes) => bytes.Length > 0 && !bytes.Contains((byte)0);

    private static byte[] FromJson(byte[] bytes, string name)
    {
        using JsonDocument document = JsonDocument.Parse(bytes);
        return document.RootElement.TryGetProperty(name, out JsonElement text)
            && text.ValueKind == JsonValueKind.String && text.TryGetBytesFromBase64(out byte[]? value)
            ? value
            : throw new FormatException($"the JSON has no \"{name}\" in base64");
    }
}
