using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Walrus.Client.Http;
using Walrus.Client.Json;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Gateway.Http;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Checkpoints;
using Walrus.Ledger.Proofs;
using Walrus.Runtime.Checkpoints;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Gateway.LedgerApi;

/// <summary>
/// The routes for light clients: <c>GET /v1/ledger/proofs/blobs/{blobId}</c>, the latest checkpoint, the hand-over of an epoch's committee,
/// and the genesis against which they are verified. Responses are JSON, or raw BCS for <c>Accept: application/octet-stream</c>.
/// </summary>
internal sealed class ProofEndpoints(LedgerReads reads, AvailabilityProver prover, CheckpointKeeper keeper, LedgerReplica replica)
{
    private static readonly TimeSpan HandoverTimeout = TimeSpan.FromSeconds(5);

    public void Map(IEndpointRouteBuilder routes)
    {
        reads.Map(routes, "/v1/ledger/proofs/blobs/{blobId}", ProveAsync);
        reads.Map(routes, "/v1/ledger/handovers/{epoch}", HandOverAsync);
        reads.Map(routes, "/v1/ledger/checkpoint", CheckpointAsync);
        reads.Map(routes, "/v1/ledger/genesis", GenesisAsync);
    }

    private async Task ProveAsync(HttpContext http, QueryReader query)
    {
        BlobId blob = http.BlobId("blobId");
        await replica.RequireRecentAsync(http.RequestAborted);
        AvailabilityProof proof;
        try
        {
            proof = await prover.ProveAsync(blob, new Epoch(query.Number("fromEpoch") ?? 1), http.RequestAborted);
        }
        catch (ProofUnavailableException exception)
        {
            throw Refusals.Ledger(ErrorStatus.Unavailable, "PROOF_UNAVAILABLE", exception.Message);
        }

        await LedgerReads.AnswerAsync(
            http, proof.Checkpoint.Header.Height, proof, static value => LedgerJson.Of(value, BcsFormat.ToBytes(value)));
    }

    private async Task HandOverAsync(HttpContext http, QueryReader query)
    {
        Epoch epoch = http.Epoch();
        CommitteeHandover handover = await keeper.WaitForHandoverAsync(epoch, HandoverTimeout, http.RequestAborted)
            ?? throw Refusals.Ledger(
                ErrorStatus.NotFound, "HANDOVER_NOT_FOUND",
                $"the committee of epoch {epoch} has not handed over, or that is not signed yet");
        await LedgerReads.AnswerAsync(http, reads.Height, handover, static value => new HandoverBody(BcsFormat.ToBytes(value)));
    }

    private async Task CheckpointAsync(HttpContext http, QueryReader query)
    {
        BlockHeader head = replica.Read(static machine => machine.Head.Header);
        Checkpoint checkpoint = await keeper.CertifyAsync(head) ?? keeper.Newest
            ?? throw Refusals.Ledger(ErrorStatus.NotFound, "CHECKPOINT_NOT_FOUND", "no block has been signed by its committee yet");
        await LedgerReads.AnswerAsync(
            http, checkpoint.Header.Height, checkpoint, static value => new CheckpointBody(BcsFormat.ToBytes(value)));
    }

    private Task GenesisAsync(HttpContext http, QueryReader query) =>
        LedgerReads.AnswerAsync(
            http, reads.Height, replica.Read(static machine => machine.Genesis), static value => new GenesisBody(BcsFormat.ToBytes(value)));
}
