using System.Buffers;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Walrus.Client.Http;
using Walrus.Client.Json;

namespace Walrus.Runtime.Http;

/// <summary>Sends responses with their exact length. <c>HEAD</c> gets the same headers and no body (HTTP API 2, 3, 7).</summary>
internal static class Responses
{
    public static async Task SendAsync(this HttpContext http, int code, string mediaType, ReadOnlyMemory<byte> body)
    {
        http.Response.StatusCode = code;
        http.Response.ContentType = mediaType;
        http.Response.ContentLength = body.Length;
        if (!HttpMethods.IsHead(http.Request.Method))
            await http.Response.Body.WriteAsync(body, http.RequestAborted);
    }

    public static Task OctetsAsync(this HttpContext http, ReadOnlyMemory<byte> body) =>
        http.SendAsync(StatusCodes.Status200OK, WalrusJson.BcsMediaType, body);

    /// <summary>Sends the body, then disposes it.</summary>
    public static async Task BcsAsync(this HttpContext http, IMemoryOwner<byte> body)
    {
        using (body)
            await http.OctetsAsync(body.Memory);
    }

    public static Task TextAsync(this HttpContext http, int code, string text) =>
        http.SendAsync(code, "text/plain; charset=utf-8", Encoding.UTF8.GetBytes(text));

    public static Task JsonAsync(this HttpContext http, Action<Utf8JsonWriter> write, int code = StatusCodes.Status200OK) =>
        http.SendAsync(code, WalrusJson.MediaType, WalrusJson.ToUtf8(write));

    /// <summary>Sends a record whose type is registered with <see cref="ApiJson"/>.</summary>
    public static Task RecordAsync(this HttpContext http, object body, int code = StatusCodes.Status200OK) =>
        http.JsonAsync(json => ApiJson.Write(json, body), code);

    /// <summary>Sends JSON in the wrapper that storage nodes use.</summary>
    public static Task SuccessAsync(this HttpContext http, int code, Action<Utf8JsonWriter> writeData) =>
        http.SendAsync(code, WalrusJson.MediaType, WalrusJson.SuccessToUtf8(code, writeData));

    public static Task SuccessAsync(this HttpContext http, int code, string data) =>
        http.SuccessAsync(code, json => json.WriteStringValue(data));

    public static Task ErrorAsync(this HttpContext http, ErrorEnvelope envelope) => http.Request.IsNavigation()
        ? http.ErrorPageAsync(envelope.HttpCode, envelope.Message, envelope.Reason)
        : http.SendAsync(envelope.HttpCode, WalrusJson.MediaType, envelope.ToJsonUtf8());

    public static Task ErrorAsync(
        this HttpContext http, ErrorStatus status, string reason, string message, string domain = ErrorDomains.Daemon) =>
        http.ErrorAsync(new ErrorEnvelope(status, reason, domain, message));
}
