using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Walrus.Client.StorageNodes;
using Walrus.Core;
using Walrus.Core.Messages;
using Walrus.Grains.Ledger;
using Walrus.Grains.Time;
using Walrus.Ledger;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Checkpoints;
using Walrus.Ledger.Committees;

namespace Walrus.Grains.Checkpoints;

/// <summary>
/// Requests signatures from the members of a header's committee until it has a quorum. It starts with just enough members, rotating the
/// selection each time, and contacts the rest only if some do not respond.
/// </summary>
public sealed partial class CheckpointGatherer(
    LedgerReplica replica, StorageNodeClients nodes, NetworkClock clock, ILogger<CheckpointGatherer> logger)
{
    private static readonly TimeSpan HeaderTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan FirstWave = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(5);

    private sealed record Signers(CommitteeRoster Roster, ImmutableArray<StorageNodeClient?> Nodes);

    /// <summary>Returns the checkpoint of the block at <paramref name="height"/>, or null if too few members signed in time.</summary>
    public async Task<Checkpoint?> GatherAsync(ulong height)
    {
        if (await replica.WaitForHeaderAsync(height, HeaderTimeout, clock.Underlying) is not { } header
            || FindSigners(header) is not { } signers)
            return null;
        ConfirmationAggregator signatures = new(signers.Roster.Certifying, Checkpoint.MessageOf(header));
        ConfirmationCertificate? certificate = await GatherAsync(signatures, signers, header);
        return certificate is null ? null : new Checkpoint(header, certificate.ForLedger(signers.Roster.Members.Length));
    }

    private async Task<ConfirmationCertificate?> GatherAsync(ConfirmationAggregator signatures, Signers signers, BlockHeader header)
    {
        int count = signers.Nodes.Length;
        Queue<int> others = new(Enumerable.Range(0, count).Select(i => (int)(((ulong)i + header.Height) % (ulong)count)));
        List<Task<Response>> asked = QueryEnough(others, signers, header.Height);
        Task expired = Task.Delay(Limit, clock.Underlying);
        Task firstWave = Task.Delay(FirstWave, clock.Underlying);
        while (asked.Count > 0)
        {
            Task next = await Task.WhenAny([.. asked, expired, .. others.Count > 0 ? [firstWave] : Array.Empty<Task>()]);
            if (next == expired)
                return null;
            if (next is Task<Response> done)
            {
                asked.Remove(done);
                if (Take(signatures, await done) && await Task.Run(signatures.TryCertify) is { } certificate)
                    return certificate;
            }

            if (next != firstWave && asked.Count > 0)
                continue;
            while (others.TryDequeue(out int member))
                asked.Add(QueryAsync(member, signers, header.Height));
        }

        return null;
    }

    private List<Task<Response>> QueryEnough(Queue<int> order, Signers signers, ulong height)
    {
        List<Task<Response>> asked = [];
        int weight = 0;
        while (!CertificateStrength.Quorum.IsReachedBy(weight, signers.Roster.Certifying.Shards) && order.TryDequeue(out int member))
        {
            weight += signers.Roster.Members[member].Weight;
            asked.Add(QueryAsync(member, signers, height));
        }

        return asked;
    }

    private async Task<Response> QueryAsync(int member, Signers signers, ulong height)
    {
        try
        {
            using CancellationTokenSource limit = new(Limit, clock.Underlying);
            SignedMessage? signed = signers.Nodes[member] is { } node ? await node.GetCheckpointSignatureAsync(height, limit.Token) : null;
            return new Response((ushort)member, signed);
        }
        catch (Exception failure)
        {
            // A node that is down or sends an invalid response is treated as not having signed.
            Log.NotSigned(logger, signers.Nodes[member]?.Url, height, failure);
            return new Response((ushort)member, null);
        }
    }

    private static bool Take(ConfirmationAggregator signatures, Response response)
    {
        try
        {
            return response.Signed is { } signed && signatures.Add(response.Member, signed) && signatures.IsEnough;
        }
        catch (ProtocolException)
        {
            // The node signed a different header, so its ledger differs from ours.
            return false;
        }
    }

    private Signers? FindSigners(BlockHeader header) => replica.Read(machine =>
    {
        CommitteeRoster? roster = RosterOf(machine, header) ?? replica.Headers.FindOpenTurn(header.Epoch)?.Outgoing;
        return roster is null ? null : new Signers(roster, [.. roster.Members.Select(member => ClientOf(machine, member))]);
    });

    private StorageNodeClient? ClientOf(LedgerMachine machine, RosterMember member) =>
        machine.FindNode(member.Node) is { } node && Uri.TryCreate(node.Url, UriKind.Absolute, out Uri? url)
            ? nodes.For(url, node.NetworkKey)
            : null;

    internal static CommitteeRoster? RosterOf(LedgerMachine machine, BlockHeader header)
    {
        Committee? committee = machine.CurrentCommittee.Epoch == header.Epoch ? machine.CurrentCommittee : machine.PreviousCommittee;
        return committee?.Epoch == header.Epoch && committee.Members.Count > 0 ? CommitteeRoster.Of(committee) : null;
    }

    private readonly record struct Response(ushort Member, SignedMessage? Signed);

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Debug, "Node {Node} did not sign block {Height}.")]
        public static partial void NotSigned(ILogger logger, Uri? node, ulong height, Exception failure);
    }
}
