using System.Buffers.Binary;
using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Walrus.Client.Http;
using Walrus.Client.Ledger;
using Walrus.Core.Bcs;
using Walrus.Core.Messages;
using Walrus.Core.Signatures;
using Walrus.Gateway.Http;
using Walrus.Ledger.Blocks;
using Walrus.Runtime.Checkpoints;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.Joining;
using Walrus.Runtime.Replication.Pruning;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Journals;

namespace Walrus.Gateway.LedgerApi;

/// <summary>The routes from which other operators copy the ledger. Gateways and storage nodes both serve them.</summary>
internal sealed class SourceEndpoints(LedgerReads reads, IServiceProvider services)
{
    private const uint MaxWaitSeconds = 15;

    private readonly LedgerReplica _replica = services.GetRequiredService<LedgerReplica>();
    private readonly LedgerArchive _archive = services.GetRequiredService<LedgerArchive>();
    private readonly LockHistory _locks = services.GetRequiredService<LockHistory>();
    private readonly EpochSnapshots? _snapshots = services.GetService<EpochSnapshots>();
    private readonly OldestSnapshot _oldest = new(services.GetRequiredService<ILedgerJournal>());
    private readonly KnownBookmarks? _bookmarks = services.GetService<KnownBookmarks>();
    private readonly ConcurrencyLimiter _downloads = Limiters.Create(running: 2);
    private readonly TimeProvider _time = services.GetRequiredService<NetworkClock>().Underlying;
    private readonly ConcurrencyLimiter _ranges = Limiters.Create(running: 4, waiting: 1000);

    public void Map(IEndpointRouteBuilder routes)
    {
        reads.Map(routes, "/v1/ledger/blocks", BlocksAsync);
        reads.Map(routes, "/v1/ledger/members", (http, _) => reads.TryAnswerAsync(http, LedgerJson.Info));
        reads.Map(routes, "/v1/ledger/snapshot", CertificateAsync);
        reads.Map(routes, "/v1/ledger/snapshots/{height}", SnapshotAsync);
        reads.Map(routes, "/v1/ledger/locks", LocksAsync);
    }

    /// <summary>
    /// Maps the route that returns a node's signature for a snapshot. The node signs only the snapshot that its own process has computed.
    /// </summary>
    public void MapSignature(IEndpointRouteBuilder routes, LocalNode node)
    {
        Tuple<SnapshotSummary, SignedMessage>? last = null;
        reads.Map(routes, "/v1/ledger/snapshots/{height}/signature", (http, _) =>
        {
            if (_snapshots?.Computed is not { } summary || summary.Height != http.Height())
                throw NoSnapshot();
            BlsSecretKey key = node.KeyIn(_replica, summary.Epoch);
            var signed = last is { } known && known.Item1 == summary
                ? known
                : last = Tuple.Create(summary, SignedMessage.Sign(key, summary.Epoch, summary.Message.Body));
            return SendAsync(http, signed.Item2);
        });
    }

    private static RefusalException NoSnapshot() =>
        Refusals.Ledger(ErrorStatus.NotFound, "SNAPSHOT_NOT_FOUND", "this process has no such snapshot");

    private Task SendAsync<T>(HttpContext http, T value) where T : IBcs<T>
    {
        LedgerReads.SetHeight(http, reads.Height);
        return http.OctetsAsync(BcsFormat.ToBytes(value));
    }

    /// <summary>Sends the certificate of the newest snapshot or of the oldest one. A process may have only one of them.</summary>
    private async Task CertificateAsync(HttpContext http, QueryReader query)
    {
        Certificate? newest = _snapshots?.Offer?.Certificate;
        bool wantsOldest = query.Flag("oldest") == true || newest is null;
        Certificate? oldest = wantsOldest ? await _oldest.FindCertificateAsync(http.RequestAborted) : null;
        await SendAsync(http, oldest ?? newest ?? throw NoSnapshot());
    }

    private async Task SnapshotAsync(HttpContext http, QueryReader query)
    {
        ulong height = http.Height();
        if (_snapshots?.Offer is { } offer && offer.Summary.Height == height)
            await SendAsync(http, offer.Summary, _snapshots.ReadAsync(offer.Position, http.RequestAborted));
        else if (await _oldest.FindCertificateAsync(http.RequestAborted) is { } oldest && SnapshotSummary.Of(oldest).Height == height)
            await SendAsync(http, SnapshotSummary.Of(oldest), _oldest.ReadAsync(http.RequestAborted));
        else
            throw NoSnapshot();
    }

    private async Task SendAsync(HttpContext http, SnapshotSummary summary, IAsyncEnumerable<ReadOnlyMemory<byte>> pieces)
    {
        using IDisposable pass = EnterDownload();
        LedgerReads.SetHeight(http, reads.Height);
        (http.Response.ContentType, http.Response.ContentLength) = (WalrusJson.BcsMediaType, (long)summary.Length);
        if (HttpMethods.IsHead(http.Request.Method))
            return;
        await foreach (ReadOnlyMemory<byte> piece in pieces)
            await http.Response.Body.WriteAsync(piece, http.RequestAborted);
    }

    private async Task LocksAsync(HttpContext http, QueryReader query)
    {
        using IDisposable pass = EnterDownload();
        LedgerReads.SetHeight(http, reads.Height);
        http.Response.ContentType = WalrusJson.BcsMediaType;
        if (HttpMethods.IsHead(http.Request.Method))
            return;
        byte[] length = new byte[sizeof(uint)];
        await foreach (ReadOnlyMemory<byte> frame in _locks.ReadEvidenceAsync(http.RequestAborted))
        {
            BinaryPrimitives.WriteInt32LittleEndian(length, frame.Length);
            await http.Response.Body.WriteAsync((byte[])[.. length, .. frame.Span], http.RequestAborted);
        }
    }

    private IDisposable EnterDownload() => _downloads.TryEnter()
        ?? throw Refusals.Ledger(ErrorStatus.ResourceExhausted, "TOO_MANY_REQUESTS", "too many snapshots are being read");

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

        // A request for a block far beyond the head asks only for the head, and tells nothing about its sender.
        if (from <= head.Height + 1)
            _bookmarks?.NoteFollower(http.Connection.RemoteIpAddress, from - 1);
        LedgerReads.SetHeight(http, head.Height);
        await http.OctetsAsync(BcsFormat.ToBytes(new BlockRange(head, [.. blocks])));
    }

    /// <summary>
    /// Waits until the replica reaches a height, the wait time elapses, or the server stops. If the wait time is zero, the replica catches
    /// up instead, so that the response includes all durable blocks.
    /// </summary>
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
                ErrorStatus.NotFound, LedgerSource.NotKept, $"this process's journal begins at a snapshot after block {from}");
        }
        catch (IOException exception)
        {
            throw new LedgerBehindException(exception);
        }
    }
}
