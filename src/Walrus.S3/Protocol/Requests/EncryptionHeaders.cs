using Walrus.S3.Model;

namespace Walrus.S3.Protocol.Requests;

/// <summary>Handles the headers for server-side encryption with the server's key (SSE-S3) or a customer-provided key (SSE-C).</summary>
internal static class EncryptionHeaders
{
    public const string Own = "x-amz-server-side-encryption", OfSource = "x-amz-copy-source-server-side-encryption", Aes256 = "AES256";

    private const int KeyBytes = 32;

    /// <summary>Whether the request asks for encryption with the server's key.</summary>
    public static bool AsksForServerKey(S3Request request) => request.Header(Own) switch
    {
        null or "" => false,
        _ when request.Header($"{Own}-customer-key") is not null =>
            throw S3Exception.InvalidArgument($"{Own} cannot be combined with a customer's key."),
        Aes256 => true,
        "aws:kms" or "aws:kms:dsse" => throw S3Exception.NotImplemented($"KMS; use {Aes256}"),
        string other => throw S3Exception.InvalidValue(Own, other, Aes256),
    };

    /// <summary>Reads the customer's key from the request, if there is one. Error messages never include the key.</summary>
    public static CustomerKey? ReadCustomerKey(S3Request request, string prefix = Own)
    {
        string? algorithm = request.Header($"{prefix}-customer-algorithm"), text = request.Header($"{prefix}-customer-key");
        string? md5 = request.Header($"{prefix}-customer-key-MD5");
        if (algorithm is null && text is null && md5 is null)
            return null;
        if (algorithm is null || text is null || md5 is null)
            throw S3Exception.InvalidArgument($"A customer's key needs three headers: {prefix}-customer-algorithm, -key and -key-MD5.");
        if (algorithm != Aes256)
            throw new S3Exception(400, "InvalidEncryptionAlgorithmError", $"Invalid algorithm '{algorithm}': expected {Aes256}.");

        byte[] bytes = new byte[KeyBytes];
        if (!Convert.TryFromBase64String(text, bytes, out int length) || length != KeyBytes)
            throw S3Exception.InvalidArgument($"The customer's key must be {KeyBytes} bytes in base64.");
        CustomerKey key = new(bytes);
        return key.Md5 == md5 ? key : throw S3Exception.InvalidArgument("The customer's key does not have the MD5 that was sent with it.");
    }

    /// <summary>Returns the customer's key from the request, after checking that the object or upload was created with it.</summary>
    public static CustomerKey? RequireCustomerKey(S3Request request, ObjectAttributes stored, string prefix = Own) =>
        (ReadCustomerKey(request, prefix), stored.CustomerKeyCheck) switch
        {
            (null, null) => null,
            (null, _) =>
                throw S3Exception.InvalidRequest($"The object is encrypted with a customer's key. Send it in {prefix}-customer-key."),
            (_, null) => throw S3Exception.InvalidRequest("The request has a customer's key, but the object is not encrypted with one."),
            var (key, check) =>
                key.Passes(check) ? key : throw S3Exception.InvalidArgument("The object is encrypted with another customer's key."),
        };

    /// <summary>Sets the response headers that describe an object's encryption.</summary>
    public static void Write(S3Request request, ObjectAttributes stored)
    {
        if (stored.CustomerKeyCheck is not null)
        {
            request.Response.Headers[$"{Own}-customer-algorithm"] = Aes256;
            request.Response.Headers[$"{Own}-customer-key-MD5"] = ReadCustomerKey(request)?.Md5;
        }
        else if (request.Bucket.Encrypts(stored))
        {
            request.Response.Headers[Own] = Aes256;
        }
    }
}
