using System.Text;

namespace Walrus.Core.Quilts;

/// <summary>Encodes strings as strict UTF-8. A .NET string can contain unpaired surrogates, which have no UTF-8 encoding.</summary>
internal static class UnicodeText
{
    private static readonly UTF8Encoding Strict = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    /// <summary>Returns the UTF-8 bytes, or null if the string is not valid Unicode.</summary>
    public static byte[]? TryGetBytes(string text)
    {
        try
        {
            return Strict.GetBytes(text);
        }
        catch (EncoderFallbackException)
        {
            return null;
        }
    }
}
