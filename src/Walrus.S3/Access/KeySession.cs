using System.Security.Cryptography;

namespace Walrus.S3.Access;

/// <summary>Temporary credentials that an access key, their parent, has got from <c>AssumeRole</c>.</summary>
/// <param name="AccessKey">The id with which the session signs.</param>
/// <param name="Parent">The parent's id.</param>
/// <param name="Fingerprint">Identifies the parent's secret, and tells the parent from a later key with the same id.</param>
/// <param name="Name">What the parent has called the session, for the request log.</param>
/// <param name="Policy">The text of the policy that applies in addition to the parent's.</param>
internal sealed record KeySession(string AccessKey, string Parent, string Fingerprint, DateTimeOffset Expires, string? Name, string? Policy)
{
    private const string IdPrefix = "WSTS";
    private const int IdDigits = 16;

    public static string CreateId() => IdPrefix + RandomNumberGenerator.GetHexString(IdDigits);

    public static bool IsId(string accessKey) => accessKey.Length == IdPrefix.Length + IdDigits
        && accessKey.StartsWith(IdPrefix, StringComparison.Ordinal) && accessKey[IdPrefix.Length..].All(char.IsAsciiHexDigitUpper);

    public static KeySession Decode(byte[] bytes)
    {
        using BinaryReader reader = new(new MemoryStream(bytes));
        return new KeySession(
            reader.ReadString(), reader.ReadString(), reader.ReadString(), DateTimeOffset.FromUnixTimeSeconds(reader.ReadInt64()),
            ReadOptional(), ReadOptional());

        string? ReadOptional() => reader.ReadBoolean() ? reader.ReadString() : null;
    }

    /// <summary>Encodes the session compactly, because every request carries it. JSON would escape each quote of the policy.</summary>
    public byte[] Encode()
    {
        using MemoryStream bytes = new();
        using BinaryWriter writer = new(bytes);
        writer.Write(AccessKey);
        writer.Write(Parent);
        writer.Write(Fingerprint);
        writer.Write(Expires.ToUnixTimeSeconds());
        WriteOptional(Name);
        WriteOptional(Policy);
        return bytes.ToArray();

        void WriteOptional(string? text)
        {
            writer.Write(text is not null);
            if (text is not null)
                writer.Write(text);
        }
    }
}
