using System.Globalization;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Microsoft.Net.Http.Headers;
using Walrus.Client.S3;
using Walrus.Client.Text;
using Walrus.Runtime.Operations.Time;
using Walrus.S3.Access;
using Walrus.S3.Model;

namespace Walrus.S3.Protocol.Requests;

/// <summary>Verifies a request's signature: in its <c>Authorization</c> header, in the query of a presigned link, or in a form.</summary>
internal sealed class Authenticator(AccessKeys keys, SessionTokens sessions, NetworkClock clock)
{
    public const string SignatureParameter = "X-Amz-Signature", KeyParameterV2 = "AWSAccessKeyId";

    private const int MaxLinkSeconds = 7 * 24 * 3600;
    private const string HeaderError = "AuthorizationHeaderMalformed", QueryError = "AuthorizationQueryParametersError";
    private const string Mismatch = "The signature is wrong. Check the secret key, and that no proxy changes the path or the Host header.";
    private const string AcceptEncoding = "accept-encoding", TokenHeader = "x-amz-security-token";
    private const string ChangedEncoding = "A proxy has changed the signed header Accept-Encoding. Have the proxy pass it on unchanged. "
        + "With rclone, you can also add --s3-sign-accept-encoding=false.";

    private static readonly string[] SignedEncodings = ["identity", "gzip"];

    private static readonly TimeSpan MaxSkew = TimeSpan.FromMinutes(15);

    /// <summary>A signature that is not verified yet.</summary>
    internal closed record Claim(string AccessKey)
    {
        public KeySession? Session { get; init; }

        /// <summary>The id of the key to look up, which for a session is its parent.</summary>
        public string KeyId => Session?.Parent ?? AccessKey;
    }

    private sealed record FormClaim(string AccessKey, Dictionary<string, string> Fields) : Claim(AccessKey);

    private sealed record ClaimV2(string AccessKey, string Signature, string Expires) : Claim(AccessKey);

    private sealed record ClaimV4(
        string Credential, string SignedHeaders, string Signature, DateTimeOffset Time, string Payload, string ErrorCode,
        string Service = SignatureV4.S3Service)
        : Claim(ParseCredential(Credential, ErrorCode, Service).AccessKey);

    // Use the machine's clock, because tests advance the network's clock.
    private DateTimeOffset Now => clock.Underlying.GetUtcNow();

    /// <summary>Reads the request's signature without verifying it. Returns null if the request is not signed.</summary>
    public Claim? ReadClaim(S3Request request) =>
        ReadSignature(request) is { } claim ? WithSession(request, claim, FindToken(request)) : null;

    /// <summary>Reads the signature of a form, or returns null if the form is unsigned. Field names must be in lower case.</summary>
    public Claim? ReadFormClaim(S3Request request, Dictionary<string, string> form) => (request.ClaimedKey = FindAccessKey(form)) is { } key
        ? WithSession(request, new FormClaim(key, form), form.GetValueOrDefault(TokenHeader))
        : null;

    /// <summary>Reads the signature of a call to STS, whose body must have been read. It always covers the body.</summary>
    public Claim ReadStsClaim(S3Request request)
    {
        if (request.Header("Authorization") is not { } header || request.IsPresigned)
            throw S3Exception.AccessDenied("AssumeRole needs a request that is signed in its Authorization header.");
        ClaimV4 claim = ReadHeader(request, header, SignatureV4.Hash(request.Document), SignatureV4.StsService);
        return WithSession(request, claim, FindToken(request));
    }

    /// <summary>Verifies the signature. Returns the caller, and the signature chain for verifying the body's chunks.</summary>
    /// <param name="stored">The catalog's row for <see cref="Claim.KeyId"/>.</param>
    public (Caller, SignatureChain?) Verify(S3Request request, Claim claim, StoredKey? stored)
    {
        (Caller caller, string secret) = Open(claim, stored);
        SignatureChain? chain = null;
        if (claim is ClaimV4 current)
            chain = VerifyV4(request, current, secret);
        else if (claim is FormClaim form)
            VerifyForm(form.Fields, secret);
        else
            VerifyV2(request, (ClaimV2)claim, secret);

        // Clients know this code, and get a new session.
        return claim.Session is { } session && session.Expires <= request.Now
            ? throw new S3Exception(400, "ExpiredToken", $"The session expired at {HumanText.Time(session.Expires)}.")
            : (caller, chain);
    }

    /// <summary>A version 4 link capitalizes the parameter, and a version 2 link does not.</summary>
    private static string? FindToken(S3Request request) =>
        request.Header(TokenHeader) ?? request.Parameter("X-Amz-Security-Token") ?? request.Parameter(TokenHeader);

    private Claim WithSession(S3Request request, Claim claim, string? token)
    {
        if (sessions.Read(claim.AccessKey, token) is not { } session)
            return claim;
        (request.ClaimedKey, request.Session) = (session.Parent, session);
        return claim with { Session = session };
    }

    private (Caller Caller, string Secret) Open(Claim claim, StoredKey? stored)
    {
        if (claim.Session is { } session)
            return sessions.Open(session, stored);
        (S3KeyBody key, string secret) = keys.Open(claim.AccessKey, stored);
        return (new Caller(key), secret);
    }

    private Claim? ReadSignature(S3Request request) =>
        (request.Header("Authorization"), request.IsPresigned || request.Query.ContainsKey("X-Amz-Algorithm")) switch
        {
            (null, false) => null,
            ({ } header, false) => ReadHeader(request, header, request.Header(RequestBody.PayloadHeader), SignatureV4.S3Service),
            (not null, _) =>
                throw S3Exception.InvalidArgument("The request has both an Authorization header and a signed query. Send one."),
            _ when request.Parameter("X-Amz-Algorithm") == SignatureV4.Algorithm => ReadQuery(request),
            _ => request.Parameter(KeyParameterV2) is { } accessKey ? ReadQueryV2(request, accessKey) : throw UnsupportedAlgorithm(),
        };

    private static string? FindAccessKey(Dictionary<string, string> form)
    {
        string? key = form.TryGetValue("x-amz-credential", out string? credential)
            ? ParseCredential(credential, "InvalidArgument", SignatureV4.S3Service).AccessKey
            : form.GetValueOrDefault("awsaccesskeyid");
        string signatureField = credential is null ? "signature" : "x-amz-signature";
        bool[] present = [key is not null, form.ContainsKey("policy"), form.ContainsKey(signatureField)];
        const string Needs = "A signed form needs an access key, a policy and a signature.";
        return present switch
        {
            [true, true, true] or [false, false, false] => key,
            [false, true, false] when !form.ContainsKey("x-amz-signature") => throw S3Exception.AccessDenied(Needs),
            _ => throw S3Exception.InvalidArgument(Needs),
        };
    }

    private static void VerifyForm(Dictionary<string, string> form, string secret)
    {
        const string Wrong = "The signature of the form's policy is wrong. Check the secret key.";
        if (!form.TryGetValue("x-amz-credential", out string? credential))
        {
            SignatureChain.Require(SignatureV2.Sign(secret, form["policy"]), form["signature"], Wrong);
            return;
        }

        DateTimeOffset time = ParseTime(form.GetValueOrDefault("x-amz-date"))
            ?? throw S3Exception.InvalidArgument("The form has no valid x-amz-date.");
        SignatureV4 signer = CreateSigner(credential, secret, time, "InvalidArgument", SignatureV4.S3Service);
        SignatureChain.Require(signer.SignPolicy(form["policy"]), form["x-amz-signature"], Wrong);
    }

    private static (string AccessKey, string Region) ParseCredential(string credential, string errorCode, string service) =>
        credential.Split('/') is [string id, _, string region, string named, "aws4_request"] && named == service
            ? (id, region)
            : throw new S3Exception(
                400, errorCode, $"The credential must have the form <access key>/<date>/<region>/{service}/aws4_request.");

    private static SignatureV4 CreateSigner(string credential, string secret, DateTimeOffset time, string errorCode, string service)
    {
        (string id, string region) = ParseCredential(credential, errorCode, service);
        SignatureV4 signer = new(secret, time, region, service);
        return credential == $"{id}/{signer.Scope}"
            ? signer
            : throw new S3Exception(400, errorCode, $"The credential's date is not that of the request, {signer.Time[..8]}.");
    }

    private static SignatureChain VerifyV4(S3Request request, ClaimV4 claim, string secret)
    {
        SignatureV4 signer = CreateSigner(claim.Credential, secret, claim.Time, claim.ErrorCode, claim.Service);
        IEnumerable<KeyValuePair<string, string>> query = request.Parameters.Where(static pair => pair.Key != SignatureParameter);
        KeyValuePair<string, string>[] headers = ReadSignedHeaders(request, claim);
        string method = request.Http.Request.Method;
        string expected = signer.SignRequest(method, request.Path, query, headers, claim.Payload);

        // Amazon's SDKs sort the values of a repeated parameter, but minio-go signs them in their original order.
        if (request.Parameters.Length > request.Query.Count && !SignatureChain.Matches(expected, claim.Signature))
            expected = signer.SignRequest(method, request.Path, query, headers, claim.Payload, sortsValues: false);
        if (!SignatureChain.Matches(expected, claim.Signature))
            throw new S3Exception(403, "SignatureDoesNotMatch", HasOtherEncoding() ? ChangedEncoding : Mismatch);
        CopyQueryToHeaders(request);
        return new SignatureChain(signer, expected);

        // Amazon's SDK for Go signs this header, which many proxies rewrite.
        bool HasOtherEncoding() => headers.Any(static header => header.Key == AcceptEncoding) && SignedEncodings.Any(encoding =>
        {
            KeyValuePair<string, string>[] sent = [.. headers.Select(one => one.Key == AcceptEncoding ? new(one.Key, encoding) : one)];
            return SignatureChain.Matches(signer.SignRequest(method, request.Path, query, sent, claim.Payload), claim.Signature);
        });
    }

    /// <summary>
    /// Verifies a version 2 signature. Signed headers may be in the query, where boto3 puts them so that a URL's user need not send them.
    /// </summary>
    private static void VerifyV2(S3Request request, ClaimV2 claim, string secret)
    {
        CopyQueryToHeaders(request);
        foreach (string name in (string[])["content-type", "content-md5"])
        {
            if (request.Parameter(name) is { } value)
                request.Http.Request.Headers.TryAdd(name, value);
        }

        IEnumerable<string> texts = SignatureV2.TextsOf(request, claim.Expires);
        if (!texts.Any(text => SignatureChain.Matches(SignatureV2.Sign(secret, text), claim.Signature)))
            throw new S3Exception(403, "SignatureDoesNotMatch", $"{Mismatch} A Content-Type must be signed too.");
    }

    private ClaimV2 ReadQueryV2(S3Request request, string accessKey)
    {
        request.ClaimedKey = accessKey;

        // Version 2 leaves most of the query unsigned, and management calls pass their arguments in the query.
        if (request.BucketName.StartsWith('_'))
            throw UnsupportedAlgorithm();
        if ((request.Parameter("Signature"), request.Number("Expires", long.MinValue, long.MaxValue)) is not ({ } signature, { } expires))
            throw S3Exception.AccessDenied($"A link with an {KeyParameterV2} also needs Signature and Expires.");

        // A version 2 URL has no creation time, so only its remaining lifetime can be limited.
        if (expires > (Now + MaxSkew).ToUnixTimeSeconds() + MaxLinkSeconds)
            throw new S3Exception(400, QueryError, $"A link must expire within {MaxLinkSeconds} seconds, which is 7 days.");
        return expires >= Now.ToUnixTimeSeconds()
            ? new ClaimV2(accessKey, signature, request.Query["Expires"])
            : throw S3Exception.AccessDenied("Request has expired");
    }

    private ClaimV4 ReadHeader(S3Request request, string header, string? payloadHash, string service)
    {
        if (header.Split([' ', ','], StringSplitOptions.RemoveEmptyEntries) is not [SignatureV4.Algorithm, .. string[] fields])
            throw UnsupportedAlgorithm();

        request.ClaimedKey = Find("Credential")?.Split('/')[0];
        DateTimeOffset time = ParseTime(request.Header("x-amz-date") ?? request.Header("Date"))
            ?? throw S3Exception.AccessDenied("A signed request needs a valid x-amz-date or Date header.");
        if ((Now - time).Duration() > MaxSkew)
        {
            throw new S3Exception(
                403, "RequestTimeTooSkewed", $"The request is dated {time:u}, but it is {Now:u}. They may differ by 15 minutes.");
        }

        string payload = payloadHash ?? throw S3Exception.InvalidRequest(
            $"The header {RequestBody.PayloadHeader} is missing. Send the body's SHA-256 or {SignatureV4.UnsignedPayload}.");
        return new ClaimV4(Field("Credential"), Field("SignedHeaders"), Field("Signature"), time, payload, HeaderError, service);

        string? Find(string name) =>
            fields.FirstOrDefault(text => text.StartsWith($"{name}=", StringComparison.Ordinal))?[(name.Length + 1)..];

        string Field(string name) => Find(name) ?? throw new S3Exception(400, HeaderError, $"The Authorization header has no {name}.");
    }

    private ClaimV4 ReadQuery(S3Request request)
    {
        request.ClaimedKey = request.Parameter("X-Amz-Credential")?.Split('/')[0];
        DateTimeOffset time = ParseTime(Field("X-Amz-Date"))
            ?? throw new S3Exception(400, QueryError, "X-Amz-Date must have the form 20260131T235959Z.");
        bool isNumber = int.TryParse(Field("X-Amz-Expires"), NumberStyles.None, CultureInfo.InvariantCulture, out int seconds);
        if (!isNumber || seconds is < 1 or > MaxLinkSeconds)
            throw new S3Exception(400, QueryError, $"X-Amz-Expires must be from 1 to {MaxLinkSeconds} seconds.");
        if (Now - time > TimeSpan.FromSeconds(seconds))
            throw S3Exception.AccessDenied("Request has expired");
        if (time - Now > MaxSkew)
            throw S3Exception.AccessDenied("Request is not valid yet");

        string payload = request.Header(RequestBody.PayloadHeader) ?? request.Parameter("X-Amz-Content-Sha256")
            ?? SignatureV4.UnsignedPayload;
        return new ClaimV4(Field("X-Amz-Credential"), Field("X-Amz-SignedHeaders"), Field(SignatureParameter), time, payload, QueryError);

        string Field(string name) =>
            request.Parameter(name) ?? throw new S3Exception(400, QueryError, $"The presigned link has no {name}.");
    }

    private static KeyValuePair<string, string>[] ReadSignedHeaders(S3Request request, ClaimV4 claim)
    {
        string[] signed = claim.SignedHeaders.Split(';');
        HashSet<string> names = new(signed.Length + 1, StringComparer.OrdinalIgnoreCase);
        signed = Array.FindAll(signed, names.Add);

        // The payload hash is always covered by the signature.
        names.Add(RequestBody.PayloadHeader);
        foreach ((string name, _) in request.Http.Request.Headers)
        {
            if (S3Request.IsAmazonHeader(name))
                RequireSigned(name);
        }

        RequireSigned("host");
        return Array.ConvertAll(signed, name => KeyValuePair.Create(name, HeaderBytes.AsText(ValueOf(name))));

        // A proxy handles Expect itself and does not forward it.
        string ValueOf(string name) => request.Header(name) ?? (name == "expect" ? "100-continue" : "");

        void RequireSigned(string name)
        {
            if (!names.Contains(name))
                throw S3Exception.AccessDenied($"The header {name} must be signed.");
        }
    }

    /// <summary>Copies headers from the query into the request, because some SDKs move the headers of a presigned request there.</summary>
    private static void CopyQueryToHeaders(S3Request request)
    {
        // Overwrite the header, so that the user of a presigned URL cannot replace its condition with an unsigned one.
        foreach ((string name, string value) in request.Query.Where(static pair => Conditions.IsCondition(pair.Key)))
            request.Http.Request.Headers[name] = value;

        foreach ((string name, string value) in request.Query.Where(static pair => S3Request.IsAmazonHeader(pair.Key)))
        {
            if (name.Equals(S3Request.CopySourceHeader, StringComparison.OrdinalIgnoreCase) && request.Header(name) is null)
                throw S3Exception.InvalidRequest($"Send {S3Request.CopySourceHeader} as a header, not in the query.");

            // The JavaScript SDK presigns a URL before the body is known, and adds the checksum of an empty body.
            if ((name, value) is not ("x-amz-checksum-crc32", "AAAAAA=="))
                request.Http.Request.Headers.TryAdd(name, value);
        }
    }

    private static DateTimeOffset? ParseTime(string? text)
    {
        bool isAmazonTime = DateTimeOffset.TryParseExact(
            text, SignatureV4.TimeFormat, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out DateTimeOffset time);
        return isAmazonTime || HeaderUtilities.TryParseDate(text, out time) ? time : null;
    }

    private static S3Exception UnsupportedAlgorithm() => S3Exception.InvalidRequest(
        $"This kind of signature is not supported. Please use {SignatureV4.Algorithm} (signature_version s3v4).");
}

/// <summary>Verifies the chunks of a body. Each signature covers the one before it, so no chunk can be dropped or moved.</summary>
internal sealed class SignatureChain(SignatureV4 signer, string requestSignature)
{
    private string _previous = requestSignature;

    public void VerifyChunk(byte[] hash, string? signature)
    {
        _previous = signer.SignChunk(_previous, Convert.ToHexStringLower(hash));
        Require(_previous, signature, "The signature of a chunk of the body is wrong.");
    }

    public void VerifyTrailer(string trailer, string? signature) =>
        Require(signer.SignTrailer(_previous, trailer), signature, "The signature of the body's trailer is wrong.");

    public static bool Matches(string expected, string? actual) =>
        CryptographicOperations.FixedTimeEquals(MemoryMarshal.AsBytes(expected.AsSpan()), MemoryMarshal.AsBytes(actual.AsSpan()));

    public static void Require(string expected, string? actual, string message)
    {
        if (!Matches(expected, actual))
            throw new S3Exception(403, "SignatureDoesNotMatch", message);
    }
}
