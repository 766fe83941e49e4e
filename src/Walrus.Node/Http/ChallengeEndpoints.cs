using System.Globalization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Walrus.Core.Identifiers;
using Walrus.Node.Challenges;

namespace Walrus.Node.Http;

/// <summary>
/// Serves a node's answers to the storage challenge, so that other nodes can compare them. This extends the storage-node API.
/// </summary>
internal static class ChallengeEndpoints
{
    // Limits concurrent requests, because the first request for values computes them and writes them to disk.
    private const int AnsweredAtOnce = 16;
    private static readonly string[] Methods = [HttpMethods.Get];

    /// <summary>Maps <c>GET /v1/challenges/{epoch}/answers/{shard}</c> and <c>…/{other}</c>, which return raw bytes.</summary>
    public static IEndpointRouteBuilder MapChallengeApi(this IEndpointRouteBuilder routes, ChallengeDesk desk)
    {
        ArgumentNullException.ThrowIfNull(routes);
        ArgumentNullException.ThrowIfNull(desk);
        RefusalGuard guard = new(routes.ServiceProvider.GetRequiredService<ILoggerFactory>().CreateLogger(typeof(ChallengeEndpoints)));
        RequestSlots slots = new(AnsweredAtOnce);

        void Map(string pattern, Func<HttpContext, ValueTask<ReadOnlyMemory<byte>>> find) => routes.MapMethods(
            pattern, Methods, guard.Around(context => slots.UseAsync(async () => await context.OctetsAsync(await find(context)))));
        Map("/v1/challenges/{epoch}/answers/{shard}", context =>
            desk.ShowAnswersAsync(EpochOf(context), ShardOf(context, "shard"), context.RequestAborted));
        Map("/v1/challenges/{epoch}/answers/{shard}/{other}", context =>
            desk.ShowValuesAsync(EpochOf(context), ShardOf(context, "shard"), ShardOf(context, "other"), context.RequestAborted));
        return routes;
    }

    private static Epoch EpochOf(HttpContext context) => new(Number<uint>(context, "epoch", uint.TryParse));

    private static ShardIndex ShardOf(HttpContext context, string name) => new(Number<ushort>(context, name, ushort.TryParse));

    private static T Number<T>(HttpContext context, string name, TryParse<T> parse) =>
        parse(context.GetRouteValue(name) as string, NumberStyles.None, CultureInfo.InvariantCulture, out T? value)
            ? value
            : throw RefusalException.Malformed($"Invalid URL: the {name} is not a whole number in range");

    private delegate bool TryParse<T>(string? text, NumberStyles styles, IFormatProvider? format, out T value);
}
