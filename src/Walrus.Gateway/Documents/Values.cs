using Walrus.Runtime.Http.OpenApi;

namespace Walrus.Gateway.Documents;

/// <summary>Example values and definitions that several API sections share.</summary>
internal static class Values
{
    public const string BlobId = "M4hsZGQ1oCktdzegB6HnI6Mi28S2nqOPHxK-W7_4BUk";
    public const string PatchId = BlobId + "BAQACAA";
    public const string ObjectId = "0x7f3a7f3a7f3a7f3a7f3a7f3a7f3a7f3a7f3a7f3a7f3a7f3a7f3a7f3a7f3a7f3a";
    public const string Address = "0x5c215c215c215c215c215c215c215c215c215c215c215c215c215c215c215c21";

    public static Schema EncodingType { get; } = new("""{"type":"string","enum":["RS2"],"default":"RS2"}""");

    public static Answer TooManyRequests { get; } = new(429, "Too many requests.", Content.Text, Content.Error);
}
