using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Walrus.Client.Json;
using Walrus.Gateway.Http;
using Walrus.Gateway.Payments;

namespace Walrus.Gateway.Aggregating;

/// <summary>The routes that read (HTTP API 4). <c>HEAD</c> works wherever <c>GET</c> does, and costs nothing.</summary>
internal static class AggregatorEndpoints
{
    private static readonly string[] Reading = [HttpMethods.Get, HttpMethods.Head];

    public static void Map(IEndpointRouteBuilder routes, Aggregator aggregator, ReadPayments payments, ReadGuard guard, ReadingOptions options)
    {
        AttributeHeaders attributes = new(options.AllowedHeaders), tags = new(options.SendsAllQuiltTags ? null : options.AllowedHeaders);
        BlobDelivery delivery = new(aggregator, payments);
        BlobEndpoints blobs = new(aggregator, delivery, attributes);
        ConcatEndpoint concat = new(aggregator, payments, attributes);
        QuiltEndpoints quilts = new(aggregator, payments, tags);
        Map("/v1/blobs/{blob_id}", blobs.ReadAsync);
        Map("/v1/blobs/by-object-id/{object_id}", blobs.ReadObjectAsync);
        Map("/v1/blobs/{blob_id}/byte-range", new ByteRangeEndpoint(aggregator, delivery, attributes).ReadAsync);
        Map("/v1/blobs/by-quilt-patch-id/{patch_id}", quilts.ReadPatchAsync);
        Map(PathReader.QuiltFiles + "{**file}", quilts.ReadNamedAsync);
        Map("/v1/quilts/{quilt_id}/patches", quilts.ListAsync);
        Map("/v1alpha/blobs/{blob_id}/stream", new StreamEndpoint(aggregator, delivery, attributes).ReadAsync);
        Map("/v1alpha/blobs/concat", concat.ReadAsync);
        routes.MapPost("/v1alpha/blobs/concat", guard.Around(concat.ReadPostedAsync));
        routes.MapMethods("/v1/read-channels/{reader}", Reading, Refusals.Guard(async http =>
            await http.RecordAsync(ReadTermsBody.Of(await payments.TermsForAsync(http.Address("reader"), http.RequestAborted)))));

        void Map(string path, Func<HttpContext, IDisposable, Task> read) => routes.MapMethods(path, Reading, guard.Around(read));
    }
}
