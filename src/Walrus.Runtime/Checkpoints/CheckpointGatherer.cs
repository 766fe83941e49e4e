using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Walrus.Client.StorageNodes;
using Walrus.Core;
using Walrus.Core.Messages;
using Walrus.Core.Parameters;
using Walrus.Ledger;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Checkpoints;
using Walrus.Ledger.Committees;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Runtime.Checkpoints;

/// <summary>
/// Requests signatures from the members of a header's committee until it has a quorum. It starts with just enough members, rotating the
/// selection each time, and contacts the rest only if some do not respond.
/// </summary>
internal sealed partial class CheckpointGatherer(
    LedgerReplica replica, StorageNodeClients nodes, NetworkClock clock, ILogger<CheckpointGatherer> logger)
{
    private static readonly TimeSpan HeaderTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(5);

    private sealed record Signers(CommitteeRoster Roster, ImmutableArray<StorageNodeClient?> Nodes);

    /// <summary>Returns the checkpoint of the block at <paramref name="height"/>, or null if too few members signed in time.</summary>
    public async Task<Checkpoint?> GatherAsync(ulong height)
    {
        if (await replica.WaitForHeaderAsync(height, HeaderTimeout, clock.Underlying) is not { } header
            || FindSigners(header) is not { } signers)
            return null;
        ConfirmationAggregator signatures = new(signers.Roster.Certifying, Checkpoint.MessageOf(header));
        int count = signers.Nodes.Length, quorum = ShardWeights.MinCorrect(signers.Roster.Certifying.Shards);
        IEnumerable<int> order = Enumerable.Range(0, count).Select(i => (int)(((ulong)i + height) % (ulong)count));
        FirstWave<int> wave = new(() => quorum - signatures.Weight, i => signers.Roster.Members[i].Weight, Patience, clock.Underlying);
        using CancellationTokenSource limit = new(Limit, clock.Underlying);
        var responses = QuorumRequests.AskAsync(order, (i, stop) => QueryAsync(signers.Nodes[i], height, stop), wave, limit.Token);
        await foreach ((int member, SignedMessage? signed) in responses)
        {
            if (Take(signatures, member, signed) && await Task.Run(signatures.TryCertify) is { } certificate)
                return new Checkpoint(header, certificate.ForLedger(count));
        }

        return null;
    }

    private async Task<SignedMessage?> QueryAsync(StorageNodeClient? node, ulong height, CancellationToken cancellationToken)
    {
        try
        {
            return node is null ? null : await node.GetCheckpointSignatureAsync(height, cancellationToken);
        }
        catch (Exception exception)
        {
            // A node that is down or sends an invalid response is treated as not having signed.
            Log.NotSigned(logger, node?.Url, height, exception);
            return null;
        }
    }

    private static bool Take(ConfirmationAggregator signatures, int member, SignedMessage? signed)
    {
        try
        {
            return signed is not null && signatures.Add((ushort)member, signed) && signatures.IsEnough;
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

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Debug, "Node {Node} did not sign block {Height}.")]
        public static partial void NotSigned(ILogger logger, Uri? node, ulong height, Exception failure);
    }
}
