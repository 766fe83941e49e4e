using Microsoft.AspNetCore.Http;
using Walrus.Client.Http;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;
using Walrus.Gateway.Development;
using Walrus.Runtime.Nodes;
using Walrus.Storage.Slivers;

namespace Walrus.Hosting.Nodes;

/// <summary>
/// Injects faults into one storage node for development and tests. A fault either damages the store immediately, or affects later responses
/// through middleware that runs before the node's own code.
/// </summary>
internal sealed class NodeFaults(LocalNode node, TimeProvider time)
{
    private const int PageSize = 256;
    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(3);

    private volatile Dice? _answers;

    /// <summary>Whether a fault affects the HTTP endpoints. In that case, reads must not bypass them.</summary>
    public bool AffectsAnswers => _answers is not null;

    /// <summary>Injects a fault, replacing the previous one.</summary>
    /// <exception cref="NotSupportedException">The node's store does not support simulated bit rot.</exception>
    public async Task InjectAsync(NodeFault fault, CancellationToken cancellationToken)
    {
        _answers = fault.Kind is NodeFaultKind.Lie or NodeFaultKind.Slow or NodeFaultKind.RefuseWrites ? new Dice(fault) : null;
        node.Conduct = fault.Kind switch
        {
            NodeFaultKind.StaySilent => ChallengeConduct.StaysSilent,
            NodeFaultKind.AnswerWrongly => ChallengeConduct.AnswersWrongly,
            NodeFaultKind.DisputeAll => ChallengeConduct.DisputesAll,
            _ => ChallengeConduct.Honest,
        };
        node.Fault = AffectsAnswers || node.Conduct != ChallengeConduct.Honest ? new(node.Name, fault.Name, fault.Rate) : null;
        if (fault.Kind == NodeFaultKind.DropSlivers)
            await DropAsync(fault);
        if (fault.Kind == NodeFaultKind.Wipe)
            await node.Store.DropAllAsync(cancellationToken);
        if (fault.Kind == NodeFaultKind.BitRot)
            await Rotting().RotAsync(fault.Rate, fault.Seed, cancellationToken);
    }

    /// <summary>The middleware that runs before the node's endpoints.</summary>
    public Task InvokeAsync(HttpContext context, RequestDelegate next)
    {
        if (_answers is not { } fault)
            return next(context);
        return fault.Kind switch
        {
            NodeFaultKind.Slow when fault.Strikes() => WaitAsync(context, next),
            NodeFaultKind.RefuseWrites when HttpMethods.IsPut(context.Request.Method) && fault.Strikes() => RefuseAsync(context),
            NodeFaultKind.Lie when fault.Strikes() => LieAsync(context, next, fault),
            _ => next(context),
        };
    }

    private async Task DropAsync(NodeFault fault)
    {
        Random dice = new(fault.Seed);
        BlobId? after = null;
        while (node.Store.ListBlobs(after, PageSize) is { Count: > 0 } page)
        {
            foreach (BlobId blob in page.Where(_ => dice.NextDouble() < fault.Rate))
            {
                foreach (SliverKey sliver in node.Store.ListSlivers(blob))
                    await node.Store.DeleteSliverAsync(sliver);
            }

            after = page[^1];
        }
    }

    private IBitRot Rotting() => node.Store as IBitRot
        ?? throw new NotSupportedException($"The store of node {node.Name} does not support simulated bit rot.");

    private async Task WaitAsync(HttpContext context, RequestDelegate next)
    {
        await Task.Delay(Delay, time, context.RequestAborted);
        await next(context);
    }

    private static Task RefuseAsync(HttpContext context)
    {
        ErrorEnvelope envelope = StorageNodeReasons.Unwritable;
        context.Response.StatusCode = envelope.HttpCode;
        context.Response.ContentType = WalrusJson.MediaType;
        return context.Response.Body.WriteAsync(envelope.ToJsonUtf8(), context.RequestAborted).AsTask();
    }

    /// <summary>Flips a bit in the middle half of a binary response, so that it hits data or a proof rather than a length.</summary>
    private static async Task LieAsync(HttpContext context, RequestDelegate next, Dice dice)
    {
        Stream body = context.Response.Body;
        using MemoryStream answer = new();
        context.Response.Body = answer;
        try
        {
            await next(context);
        }
        finally
        {
            context.Response.Body = body;
        }

        byte[] bytes = answer.ToArray();
        if (context.Response.ContentType == WalrusJson.BcsMediaType && bytes.Length > 0)
            bytes[bytes.Length / 4 + dice.Next(Math.Max(1, bytes.Length / 2))] ^= (byte)(1 << dice.Next(8));
        await body.WriteAsync(bytes, context.RequestAborted);
    }

    private sealed class Dice(NodeFault fault)
    {
        private readonly Lock _lock = new();
        private readonly Random _random = new(fault.Seed);

        public NodeFaultKind Kind => fault.Kind;

        public bool Strikes()
        {
            lock (_lock)
                return _random.NextDouble() < fault.Rate;
        }

        public int Next(int limit)
        {
            lock (_lock)
                return _random.Next(limit);
        }
    }
}
