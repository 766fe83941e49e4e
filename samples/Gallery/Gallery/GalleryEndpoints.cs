using System.Security.Cryptography;
using System.Text;
using Amazon.S3;
using Amazon.S3.Model;
using Amazon.S3.Util;
using Microsoft.AspNetCore.Mvc;

namespace Gallery;

/// <summary>Serves the gallery page and its API.</summary>
internal static class GalleryEndpoints
{
    private const long MaxUploadBytes = 100 << 20;
    private const string Id = "{id:regex(^[0-9a-f]+$)}", EventsPath = "/events";

    public static void MapGallery(this WebApplication app, Album album, Inspector inspector)
    {
        app.Use(GuardAsync).UseFileServer();
        app.MapGet("/photos", async (string? after) =>
        {
            (Photo[] photos, string? next) = await album.ListAsync(after);
            return await inspector.DescribeAsync(photos, next);
        });
        app.MapPost("/photos", [RequestSizeLimit(MaxUploadBytes)] async (string name, IFormFile original, IFormFile thumbnail) =>
        {
            await using Stream large = original.OpenReadStream(), small = thumbnail.OpenReadStream();
            return Results.Created($"/photos/{await album.AddAsync(name, large, small, DateTimeOffset.UtcNow)}", null);
        }).DisableAntiforgery();
        app.MapGet($"/photos/{Id}", (string id, HttpContext http) => SendAsync(album, Album.Originals + id, http));
        app.MapGet($"/photos/{Id}/thumbnail", (string id, HttpContext http) => SendAsync(album, Album.Thumbnails + id, http));
        app.MapDelete($"/photos/{Id}", album.DeleteAsync);
    }

    /// <summary>Receives the bucket's events. If the handler fails, the server sends the event again.</summary>
    public static void MapBucketEvents(this WebApplication app, Album album, string token) => app.MapPost(EventsPath, async http =>
    {
        byte[] sent = Encoding.UTF8.GetBytes($"{http.Request.Headers.Authorization}");
        if (!CryptographicOperations.FixedTimeEquals(sent, Encoding.UTF8.GetBytes($"Bearer {token}")))
            throw new BadHttpRequestException("Events need the webhook's token.", StatusCodes.Status401Unauthorized);

        using StreamReader body = new(http.Request.Body);
        foreach (var change in S3EventNotification.ParseJson(await body.ReadToEndAsync(http.RequestAborted)).Records)
            await album.HandleAsync(change);
    });

    /// <summary>Forwards the browser's Range header to S3, so that videos support seeking.</summary>
    private static async Task SendAsync(Album album, string key, HttpContext http)
    {
        using GetObjectResponse stored = await album.OpenAsync(key, http.Request.Headers.Range, http.RequestAborted);
        HttpResponse response = http.Response;
        response.StatusCode = (int)stored.HttpStatusCode;
        response.ContentType = stored.Headers.ContentType;
        response.ContentLength = stored.ContentLength;
        response.Headers.ContentRange = stored.ContentRange;
        response.Headers.AcceptRanges = "bytes";
        await stored.ResponseStream.CopyToAsync(response.Body, http.RequestAborted);
    }

    /// <summary>
    /// Allows only the page's own scripts, rejects cross-site form posts, and converts request errors to plain-text messages.
    /// </summary>
    private static async Task GuardAsync(HttpContext http, RequestDelegate next)
    {
        http.Response.Headers.ContentSecurityPolicy =
            "default-src 'self'; media-src 'self' blob:; object-src 'none'; base-uri 'none'; frame-ancestors 'none'";
        http.Response.Headers.XContentTypeOptions = "nosniff";
        try
        {
            // Another site cannot make a browser send this header.
            if (HttpMethods.IsPost(http.Request.Method) && http.Request.Path != EventsPath && http.Request.Headers.XRequestedWith is [])
                throw new BadHttpRequestException("Uploads need the header X-Requested-With.", StatusCodes.Status403Forbidden);
            await next(http);
        }
        catch (BadHttpRequestException refused) when (!http.Response.HasStarted)
        {
            await Results.Text(refused.Message, statusCode: refused.StatusCode).ExecuteAsync(http);
        }
        catch (AmazonS3Exception refused) when (!http.Response.HasStarted)
        {
            await Results.Text(refused.Message, statusCode: (int)refused.StatusCode).ExecuteAsync(http);
        }
    }
}
