using System.IO.Pipelines;
using System.Text;
using System.Xml.Linq;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Net.Http.Headers;
using Walrus.Client.S3;
using Walrus.Runtime.Operations.Time;
using Walrus.S3.Access;
using Walrus.S3.Catalog;
using Walrus.S3.Model;
using Walrus.S3.Protocol.Admission;
using Walrus.S3.Protocol.Documents;
using Walrus.S3.Protocol.Requests;
using static Walrus.S3.Protocol.Requests.S3Xml;

namespace Walrus.S3.Protocol.Endpoints;

/// <summary>
/// Handles HTML form uploads. The fields replace the request's key, signature and headers, and the file is then stored like any other
/// upload.
/// </summary>
internal sealed class FormEndpoint(
    S3Setup setup, CatalogDatabase catalog, Authenticator authenticator, RequestAccess access, WriteEndpoints writes, NetworkClock clock)
{
    private const int MaxFieldBytes = 64 << 10, BufferBytes = 64 << 10;

    public async Task PostAsync(S3Request request)
    {
        (Dictionary<string, string> fields, MultipartSection file, string fileName) = await ReadFieldsAsync(request);
        if (fields.GetValueOrDefault("key") is not { Length: > 0 } key)
            throw S3Exception.InvalidArgument("The form needs a field 'key' before its file.");
        request.Key = fields["key"] = S3Request.RequireKeyLength(key.Replace("${filename}", fileName, StringComparison.Ordinal));
        fields["bucket"] = request.BucketName;

        FormPolicy? policy = await AuthenticateAsync(request, fields);
        policy?.Require(fields, clock.Underlying.GetUtcNow());
        UseAsHeaders(request, fields);
        request.RequireExpectedOwner("x-amz-expected-bucket-owner", request.Bucket);
        await access.DecideAsync(request, S3Action.PutObject, RequestKind.Store);

        var content = PipeReader.Create(file.Body, new StreamPipeReaderOptions(bufferSize: BufferBytes));
        request.Body = new RequestBody(request, signatures: null, setup.Gateway.Limits.UploadSilence, clock.Underlying, content);
        try
        {
            await AnswerAsync(request, fields, await writes.StoreAsync(request, policy?.Length ?? (0, long.MaxValue)));
        }
        finally
        {
            await content.CompleteAsync();
        }
    }

    /// <summary>
    /// Reads the fields that precede the file, with lower-case names. As on Amazon S3, fields after the file are ignored.
    /// </summary>
    private async Task<(Dictionary<string, string>, MultipartSection, string)> ReadFieldsAsync(S3Request request)
    {
        if (!MediaTypeHeaderValue.TryParse(request.Header("Content-Type"), out MediaTypeHeaderValue? type)
            || type.Boundary.Length is 0 or > 200)
            throw new S3Exception(412, "PreconditionFailed", "A POST to a bucket must be a form of the type multipart/form-data.");

        using CancellationTokenSource silence = new(setup.Gateway.Limits.UploadSilence, clock.Underlying);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(silence.Token, request.Aborted);
        MultipartReader form =
            new($"{HeaderUtilities.RemoveQuotes(type.Boundary)}", request.Http.Request.Body, BufferBytes) { BodyLengthLimit = null };
        Dictionary<string, string> fields = [];
        byte[] buffer = new byte[MaxFieldBytes];
        try
        {
            for (int room = MaxFieldBytes; await form.ReadNextSectionAsync(stop.Token) is { } section;)
            {
                ContentDispositionHeaderValue? part = section.GetContentDispositionHeader();
                string name = $"{HeaderUtilities.RemoveQuotes(part?.Name ?? "")}".ToLowerInvariant();
                if (name == "file")
                    return (fields, section, $"{HeaderUtilities.RemoveQuotes(part!.FileName)}".Split('/', '\\')[^1]);

                int length = await section.Body.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, stop.Token);
                if ((room -= name.Length + length + 1) <= 0)
                    throw new S3Exception(
                        400, "MaxPostPreDataLengthExceededError", $"The fields before the file may have {MaxFieldBytes} bytes.");
                if (!fields.TryAdd(name, Encoding.UTF8.GetString(buffer, 0, length)))
                    throw S3Exception.InvalidArgument($"The form has the field '{name}' twice.");
            }
        }
        catch (Exception ex) when (ex is InvalidDataException or IOException || silence.IsCancellationRequested)
        {
            throw new S3Exception(400, "MalformedPOSTRequest", $"The body is not a complete form. {ex.Message}");
        }

        throw S3Exception.InvalidArgument("The form has no field 'file'.");
    }

    /// <summary>Returns the policy, or null for an anonymous form.</summary>
    private async Task<FormPolicy?> AuthenticateAsync(S3Request request, Dictionary<string, string> fields)
    {
        Authenticator.Claim? claim = authenticator.ReadFormClaim(request, fields);
        request.Found = await catalog.QueryAsync(db => db.LookUpAsync(claim?.KeyId ?? "", request.BucketName, request.Key));
        if (claim is null)
            return null;
        (request.Caller, _) = authenticator.Verify(request, claim, request.Found.Key);
        return new FormPolicy(fields["policy"]);
    }

    /// <summary>
    /// Replaces the request's object headers with the form's fields. The policy does not cover headers, so they must not reach the object.
    /// </summary>
    private static void UseAsHeaders(S3Request request, Dictionary<string, string> fields)
    {
        IHeaderDictionary headers = request.Http.Request.Headers;
        foreach (string name in headers.Keys.Where(IsOfObject).ToArray())
            headers.Remove(name);
        foreach ((string name, string value) in
            fields.Where(static field => IsOfObject(field.Key) && field.Key != RequestBody.PayloadHeader))
            headers[name] = value;
        if (fields.TryGetValue("acl", out string? acl))
            headers[AclDocument.CannedHeader] = acl;
        request.Tags = fields.TryGetValue("tagging", out string? tags)
            ? TagDocument.Read(Encoding.UTF8.GetBytes(tags), TagDocument.MaxOnObject)
            : TagDocument.FromHeader(request.Header(TagDocument.Header));

        static bool IsOfObject(string name) => S3Request.IsAmazonHeader(name) || ObjectHeaders.IsStandard(name)
            || name.Equals("Content-MD5", StringComparison.OrdinalIgnoreCase);
    }

    private static Task AnswerAsync(S3Request request, Dictionary<string, string> fields, ObjectSummary stored)
    {
        string? redirect = fields.GetValueOrDefault("success_action_redirect") ?? fields.GetValueOrDefault("redirect");
        if (Uri.TryCreate(redirect, UriKind.Absolute, out Uri? target) && target.Scheme is "http" or "https")
        {
            Dictionary<string, string?> query = new() { ["bucket"] = request.BucketName, ["key"] = stored.Key, ["etag"] = stored.ETag };
            request.Response.StatusCode = StatusCodes.Status303SeeOther;
            request.Response.Headers.Location = QueryHelpers.AddQueryString(target.AbsoluteUri, query);
            return Task.CompletedTask;
        }

        string location = $"{request.Origin}{SignatureV4.EncodePath($"{request.Path.TrimEnd('/')}/{stored.Key}")}";
        request.Response.Headers.Location = location;
        request.Response.StatusCode = fields.GetValueOrDefault("success_action_status") switch { "200" => 200, "201" => 201, _ => 204 };
        if (request.Response.StatusCode != StatusCodes.Status201Created)
            return Task.CompletedTask;

        // Unlike all other responses, this document has no namespace.
        (string, string)[] result = [("Location", location), ("Bucket", request.BucketName), ("Key", stored.Key), ("ETag", stored.ETag)];
        return request.AnswerAsync(new XElement("PostResponse", result.Select(static field => new XElement(field.Item1, field.Item2))));
    }
}
