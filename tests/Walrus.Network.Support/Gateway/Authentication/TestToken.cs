using System.Buffers.Text;
using System.Text;

namespace Walrus.Network.Support.Gateway.Authentication;

/// <summary>Creates valid and invalid tokens.</summary>
internal static class TestToken
{
    /// <summary>Creates a token with the given claims.</summary>
    /// <param name="claims">The claims as JSON.</param>
    /// <param name="sign">Signs the bytes.</param>
    /// <param name="algorithm">The algorithm that the token's header declares.</param>
    public static string Create(string claims, Func<byte[], byte[]> sign, string algorithm = "HS256")
    {
        string signed = $"{Part($$"""{"alg":"{{algorithm}}","typ":"JWT"}""")}.{Part(claims)}";
        return $"{signed}.{Base64Url.EncodeToString(sign(Encoding.ASCII.GetBytes(signed)))}";
    }

    private static string Part(string json) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(json));
}
