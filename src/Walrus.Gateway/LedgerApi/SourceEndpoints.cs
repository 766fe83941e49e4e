using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Walrus.Client.Http;
using Walrus.Client.Ledger;
using Walrus.Core.Bcs;
using Walrus.Gateway.Http;
using Walrus.Grains.Checkpoints;
using Walrus.Grains.Ledger;
using Walrus.Grains.Time;
using Walrus.Ledger.Blocks;

namespace Walrus.Gateway.LedgerApi;

/// <summary>The routes from which other operators copy the ledger. Gateways and storage nodes both serve them.</summary>
internal sealed class SourceEndpoints(LedgerReads reads, IServiceProvider services)
{
    private const uint MaxWaitSeconds = 15;

    private readonly LedgerReplica _replica = services.GetRequiredService<LedgerReplica>();
    private readonly LedgerArchive _archive = services.GetRequiredService<LedgerArchive>();
    private readonly TimeProvider _time = services.GetRequiredService<NetworkClock>().Underlying;
    private readonly ConcurrencyLimiter _ranges = Limiters.Create(running: 4, waiting: 1000);

    public void Map(IEndpointRouteBuilder routes)
    {
        reads.Map(routes, "/v1/ledger/blocks", BlocksAsync);
        reads.Map(routes, "/v1/ledger/members", (http, _) => reads.TryAnswerAsync(http, LedgerJson.Info));
    }

    private async Task BlocksAsync(HttpContext http, QueryReader query)
    {
        (ulong from, uint wait, int limit) = (query.LongNumber("from") ?? 1, query.Number("wait") ?? 0, query.Limit(BlockRange.MaxBlocks));
        if (from == 0)
            throw RefusalException.Malformed("query parameter 'from' must be at least 1; block 0 follows from the genesis");
        if (wait > MaxWaitSeconds)
            throw RefusalException.Malformed($"query parameter 'wait' must be from 0 to {MaxWaitSeconds} seconds");
        await WaitAsync(http, from, TimeSpan.FromSeconds(wait));

        BlockHeader head = _replica.Read(static machine => machine.Head.Header);
        ulong to = from > head.Height ? 0 : Math.Min(head.Height, from + (ulong)limit - 1);
        List<Block> blocks = to == 0 ? [] : await ReadAsync(from, to, http.RequestAborted);
        LedgerReads.SetHeight(http, head.Height);
        await http.OctetsAsync(BcsFormat.ToBytes(new BlockRange(head, [.. blocks])));
    }

    /// <summary>A listener that stops does not wait for the next block. Without a wait, the answer has all that is durable.</summary>
    private async Task WaitAsync(HttpContext http, ulong height, TimeSpan wait)
    {
        if (wait == TimeSpan.Zero && _replica.Copier is null && height > reads.Height)
            await _replica.RequireCaughtUpAsync(http.RequestAborted);
        CancellationToken stopping = http.RequestServices.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stopping, http.RequestAborted);
        Task waiting = _replica.WaitForHeightAsync(height, wait, _time, either.Token);
        await waiting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task<List<Block>> ReadAsync(ulong from, ulong to, CancellationToken cancellationToken)
    {
        using IDisposable pass = await _ranges.TryEnterAsync(cancellationToken)
            ?? throw Refusals.Ledger(ErrorStatus.ResourceExhausted, "TOO_MANY_REQUESTS", "too many blocks are being read; try again later");
        try
        {
            return await _archive.ReadAsync(from, to, cancellationToken) ?? throw Refusals.Ledger(
                ErrorStatus.NotFound, LedgerSource.NotKept, $"this process joined from a snapshot that was taken after block {from}");
        }
        catch (IOException unreachable)
        {
            throw new LedgerBehindException(unreachable);
        }
    }
}
