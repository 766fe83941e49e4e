using Microsoft.Extensions.Logging;
using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Client.Work;
using Walrus.Core;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Recovery;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Transactions;
using Walrus.Node.Recovery;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Node.Healing;

/// <summary>Thrown when too few nodes confirm that a blob is inconsistent. The report can be retried.</summary>
internal sealed class InconsistencyNotCertifiedException(BlobId blob, int weight, int shards)
    : Exception($"Nodes with {weight} of {shards} shards confirm that blob {blob} is inconsistent; that is too few.");

/// <summary>
/// Reports an inconsistent blob to the ledger. It sends the proof to the other nodes, collects attestations until at least one must come
/// from an honest node, and submits the certificate.
/// </summary>
internal sealed partial class InconsistencyReporter(
    StorageNodeClients clients, CommitteeDirectory committees, AccountSubmitters submitters, LedgerReplica replica, BoundedWork work,
    ILogger<InconsistencyReporter> logger)
{
    /// <summary>Reports the blob, and completes when the ledger has marked it as invalid.</summary>
    /// <exception cref="InconsistencyNotCertifiedException">Too few nodes confirm it.</exception>
    /// <exception cref="LedgerRefusedException">The epoch ended before the certificate was submitted.</exception>
    /// <exception cref="NodeUnavailableException">The node has been stopped.</exception>
    public async Task ReportAsync(LocalNode node, BlobId blob, InconsistencyProof proof, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(node);
        ArgumentNullException.ThrowIfNull(proof);
        await InvalidateAsync(node, blob, new Evidence(proof.Axis, proof.ToBytes()), committees.Current, cancellation);
    }

    /// <summary>Reports a column blob that this process has found to be inconsistent. The other nodes repeat the check.</summary>
    internal async Task ReportColumnsAsync(LocalNode node, BlobId blob, CancellationToken cancellation)
    {
        CommitteeSnapshot committee = committees.Current;
        if (IsInvalid(blob) || committees.Find(node.Name) is not { } self)
            return;
        SignedMessage? statement = await SignAsync(node, committee.Epoch, new InvalidBlobIdMessage(blob), cancellation);
        byte[] claim = BcsFormat.ToBytes(new InconsistencyClaim(self.NodeId, statement!));
        await InvalidateAsync(node, blob, new Evidence(Axis.Primary, claim), committee, cancellation);
    }

    private async Task InvalidateAsync(
        LocalNode node, BlobId blob, Evidence evidence, CommitteeSnapshot committee, CancellationToken cancellation)
    {
        node.ThrowIfStopped();
        Certificate? certificate = await CollectAsync(node, blob, evidence, committee, cancellation);
        if (certificate is null || IsInvalid(blob))
            return;
        await submitters.For(node.Account).SubmitAsync(new TransactionBuilder().Add(new InvalidateBlobId(certificate)), cancellation);
        Log.Invalidated(logger, node.Name, blob);
    }

    private bool IsInvalid(BlobId blob) => replica.Read(machine => machine.FindBlob(blob)?.Invalid is not null);

    /// <summary>Collects the certificate. Returns null if another node has already invalidated the blob.</summary>
    private async Task<Certificate?> CollectAsync(
        LocalNode node, BlobId blob, Evidence evidence, CommitteeSnapshot committee, CancellationToken cancellationToken)
    {
        InvalidBlobIdMessage statement = new(blob);
        ConfirmationAggregator collected = new(committee.Certifying, new ProtocolMessage(committee.Epoch, statement));
        IEnumerable<int> members = Enumerable.Range(0, committee.Members.Length);
        await foreach ((int member, SignedMessage? signed) in QuorumRequests.AskAsync(members, AskAsync, wave: null, cancellationToken))
        {
            if (signed is not null)
                Take(collected, (ushort)member, committee, blob, signed);
            if (await work.RunAsync(collected.TryCertify, cancellationToken) is { } certificate)
                return certificate.ForLedger(committee.Members.Length);
        }

        return IsInvalid(blob) ? null : throw new InconsistencyNotCertifiedException(blob, collected.Weight, committee.Parameters.Shards);

        Task<SignedMessage?> AskAsync(int member, CancellationToken stop) => committee.Members[member].Name == node.Name
            ? SignAsync(node, committee.Epoch, statement, stop)
            : QueryAsync(committee.Members[member], blob, evidence, stop);
    }

    private Task<SignedMessage?> SignAsync(
        LocalNode node, Epoch epoch, InvalidBlobIdMessage statement, CancellationToken cancellationToken) =>
        work.RunAsync<SignedMessage?>(() => SignedMessage.Sign(node.KeyIn(replica, epoch), epoch, statement), cancellationToken);

    private async Task<SignedMessage?> QueryAsync(
        CommitteeMember member, BlobId blob, Evidence evidence, CancellationToken cancellationToken)
    {
        try
        {
            return await clients.For(member).PostInconsistencyEvidenceAsync(blob, evidence.Axis, evidence.Bytes, cancellationToken);
        }
        catch (StorageNodeException exception)
        {
            Log.NotConfirmed(logger, member.Name, blob, exception.Message);
            return null;
        }
    }

    private void Take(ConfirmationAggregator collected, ushort member, CommitteeSnapshot committee, BlobId blob, SignedMessage signed)
    {
        try
        {
            collected.Add(member, signed);
        }
        catch (ProtocolException exception)
        {
            Log.NotConfirmed(logger, committee.Members[member].Name, blob, exception.Message);
        }
    }

    private sealed record Evidence(Axis Axis, byte[] Bytes);

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Information, "Node {Member} does not confirm that blob {Blob} is inconsistent: {Why}")]
        public static partial void NotConfirmed(ILogger logger, string member, BlobId blob, string why);

        [LoggerMessage(2, LogLevel.Warning, "Node {Node} had blob {Blob} declared invalid.")]
        public static partial void Invalidated(ILogger logger, string node, BlobId blob);
    }
}
