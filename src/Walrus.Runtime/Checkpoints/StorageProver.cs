using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Walrus.Client.Ledger;
using Walrus.Client.StorageNodes;
using Walrus.Core.Bcs;
using Walrus.Core.Buffers;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Ledger;
using Walrus.Ledger.Checkpoints;
using Walrus.Ledger.Evm;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Runtime.Checkpoints;

/// <summary>Thrown when a blob has no certified permanent copy, so its storage cannot be proven to a contract.</summary>
internal sealed class BlobNotPermanentException(BlobId blob, string cause) : Exception($"the blob {blob} {cause}");

/// <summary>
/// Collects the committee's signatures on a statement that some blobs are permanent, for use by smart contracts (contracts 1).
/// </summary>
internal sealed partial class StorageProver(
    LedgerReplica replica, CommitteeDirectory committees, IStorageNodeConnector connector, NetworkClock clock,
    ILogger<StorageProver> logger)
{
    private const int RememberedProofs = 1000;
    private const ulong ReuseMs = 5000;

    // Each missing signer increases the gas cost of the proof, so keep collecting after a quorum while responses are still arriving.
    private static readonly TimeSpan Lull = TimeSpan.FromMilliseconds(500), Limit = TimeSpan.FromSeconds(10);

    private readonly LruCache<Bytes32, Recent> _recent = new(RememberedProofs);

    private sealed record Response(ushort Member, SignedMessage? Signed, string? Refusal);

    private sealed class Recent
    {
        public (StatementRequest Request, Task<StorageProof> Proof)? Last { get; set; }
    }

    /// <summary>
    /// Returns a proof that the blobs are stored until the first of them expires. Identical requests within a few seconds share one proof.
    /// </summary>
    /// <exception cref="BlobNotPermanentException">One of the blobs is not permanent, or is not full.</exception>
    /// <exception cref="ProofUnavailableException">Too few nodes signed.</exception>
    /// <exception cref="LedgerBehindException">This process's replica is not up to date.</exception>
    public Task<StorageProof> ProveAsync(BlobTree tree, CancellationToken cancellationToken) =>
        ProveAsync(tree, admit: static () => Task.CompletedTask, cancellationToken);

    /// <summary>
    /// Returns a storage proof, and calls <paramref name="admit"/> before contacting the nodes. The callback may wait or throw.
    /// </summary>
    public async Task<StorageProof> ProveAsync(BlobTree tree, Func<Task> admit, CancellationToken cancellationToken)
    {
        await replica.RequireCaughtUpAsync(cancellationToken);
        while (true)
        {
            (StatementRequest request, CommitteeRoster roster) = replica.Read(machine => Draft(machine, tree));
            try
            {
                return await ShareAsync(request, roster, tree.Root, admit).WaitAsync(cancellationToken);
            }
            catch (ProofUnavailableException)
            {
                await replica.RequireCaughtUpAsync(cancellationToken);
                if (replica.Read(static machine => machine.Epoch) == request.Epoch)
                    throw;
            }
        }
    }

    private static Epoch RequireProvableEnd(LedgerMachine machine, BlobId blob)
    {
        if (machine.HasColumns(blob))
            throw new BlobNotPermanentException(
                blob, $"is {machine.EncodingOf(blob).ToName()}, and contracts support only RS2; store it with that encoding");
        return machine.FindPermanentEnd(blob) ?? throw new BlobNotPermanentException(
            blob, machine.IsCertified(blob) ? "is deletable; store it as permanent" : "is unknown, expired, not certified or invalid");
    }

    private static string Explain(IEnumerable<Response> responses) =>
        responses.Select(static response => response.Refusal).OfType<string>().FirstOrDefault() is { } refusal
            ? $"too few storage nodes signed; one of them failed with: {refusal}"
            : "too few storage nodes signed in time";

    private (StatementRequest, CommitteeRoster) Draft(LedgerMachine machine, BlobTree tree)
    {
        Epoch end = tree.Blobs.Min(blob => RequireProvableEnd(machine, blob));
        StatementRequest request = new(machine.Head.Height, machine.Epoch, clock.GetUnixMilliseconds(), end, tree.Blobs);
        return (request, CommitteeRoster.Of(machine.CurrentCommittee));
    }

    private Task<StorageProof> ShareAsync(StatementRequest request, CommitteeRoster roster, Bytes32 root, Func<Task> admit)
    {
        Recent recent = _recent.GetOrAdd(root, new Recent(), 1);
        lock (recent)
        {
            if (recent.Last is ({ } last, { IsFaulted: false } shared)
                && (last.Epoch, last.End) == (request.Epoch, request.End) && request.TimeMs < last.TimeMs + ReuseMs)
                return shared;
            Task<StorageProof> proof = Task.Run(async () =>
            {
                await admit();
                return await GatherAsync(request, roster, root);
            });
            recent.Last = (request with { Blobs = [] }, proof);
            return proof;
        }
    }

    private async Task<StorageProof> GatherAsync(StatementRequest request, CommitteeRoster roster, Bytes32 root)
    {
        StorageStatement statement = new(replica.Read(static machine => machine.Network).Bytes, request.TimeMs, root, request.End);
        ProtocolMessage message = new(request.Epoch, statement);
        ConfirmationAggregator signatures = new(roster.Certifying, message);
        using CancellationTokenSource limit = new(Limit, clock.Underlying);
        ImmutableArray<Task<Response>> all = QueryAll(roster, request, message.ToBytes(), limit.Token);
        for (List<Task<Response>> open = [.. all]; open.Count > 0;)
        {
            Task<Task<Response>> next = Task.WhenAny(open);
            if (signatures.IsEnough)
                await ((Task)next).WaitAsync(Lull, clock.Underlying).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (signatures.IsEnough && !next.IsCompleted && signatures.TryCertify() is not null)
                break;
            open.Remove(await next);
            if (await await next is { Signed: { } signed } response)
                signatures.Add(response.Member, signed);
        }

        await limit.CancelAsync();
        return signatures.TryCertify() is { } certificate
            ? new StorageProof(statement, certificate.ForLedger(roster.Members.Length), roster)
            : throw new ProofUnavailableException(Explain(await Task.WhenAll(all)));
    }

    private ImmutableArray<Task<Response>> QueryAll(
        CommitteeRoster roster, StatementRequest request, byte[] message, CancellationToken limit)
    {
        byte[] body = BcsFormat.ToBytes(request);
        return [.. roster.Members.Select((member, index) => QueryAsync((ushort)index, member.Node))];

        async Task<Response> QueryAsync(ushort member, ObjectId id)
        {
            if (committees.Locate(id) is not { } node)
                return new Response(member, null, $"node {id} has no address");
            try
            {
                SignedMessage signed = await LedgerSource.OfNode(connector, node.Url, node.NetworkKey).SignStatementAsync(body, limit);
                return signed.SerializedMessage.Span.SequenceEqual(message)
                    ? new Response(member, signed, null)
                    : new Response(member, null, $"node {id} signed another message");
            }
            catch (Exception ex) when (ex is LedgerApiException or OperationCanceledException)
            {
                Log.NotSigned(logger, node.Url, ex);
                return new Response(member, null, ex is LedgerApiException ? ex.Message : null);
            }
        }
    }

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Debug, "Node {Node} did not sign a storage statement.")]
        public static partial void NotSigned(ILogger logger, Uri node, Exception failure);
    }
}
