using System.Text.Json;
using Walrus.Core.Bcs;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Transactions;
using Walrus.Network.Support.Gateway.LedgerApi;
using Walrus.Scenario.Tests.Gateway.Payments;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Gateway.Documents;

public sealed partial class DocumentedResponsesTests
{
    /// <summary>
    /// Ends the epoch. The challenge transcript becomes available when the challenge ends, two minutes before the epoch does.
    /// </summary>
    private async Task EndEpochAsync()
    {
        WalrusTestClock clock = fixture.Network.Clock;
        await clock.AdvanceAsync(TimeSpan.FromMinutes(58), Test);
        await _client.ReadAsync(200, $"/v1/challenges/{clock.Read().Epoch}");
        await clock.AdvanceEpochsAsync(1, Test);
    }

    private async Task ReadLedgerAsync(StoredBlob blob)
    {
        LedgerSession session = await LedgerSession.StartAsync(fixture);
        uint ended = session.Replica.Read(static machine => machine.Epoch.Value) - 1;
        TransactionDigest sent = (await session.Ledger.SubmitAsync(session.Sign(0, new BurnWal(1)), Test)).Digest;
        string[] paths =
        [
            "/v1/ledger/info", $"/v1/ledger/accounts/{session.Account.Address}", $"/v1/ledger/objects/{blob.Object}",
            "/v1/ledger/checkpoint", "/v1/ledger/events", "/v1/ledger/blocks/1",
            "/v1/ledger/genesis", $"/v1/ledger/handovers/{ended}", $"/v1/ledger/proofs/blobs/{blob.BlobId}", $"/v1/challenges/{ended}",
            "/v1/ledger/nodes", "/v1/network/status", "/v1/network/history", "/v1/ledger/members", "/v1/ledger/blocks?from=1",
            $"/v1/ledger/accounts/{fixture.Network.LedgerGenesis.Nodes[0].Account}/stakes", "/v1/ledger/yields", "/v1/ledger/proposals",
            $"/v1/ledger/transactions/{sent}", "/v1/ledger/locks",
        ];
        foreach (string path in paths)
        {
            await _client.ReadAsync(200, path);
            await _client.ReadAsync(200, path, ("Accept", "application/octet-stream"));
            await _client.ReadAsync(400, WithNonsense(path));
        }

        await _client.ReadTogetherAsync(503, paths.Select(static path => $"{path.Split('?')[0]}?minHeight=99999999999"));
        string[] missing =
        [
            $"/v1/ledger/accounts/{UnknownObject}", $"/v1/ledger/objects/{UnknownObject}",
            "/v1/ledger/blocks/99999999999", "/v1/ledger/handovers/4000", "/v1/challenges/4000",
        ];
        foreach (string path in missing)
            await _client.ReadAsync(404, path);
        foreach (string path in (string[])["/v1/ledger/consensus", "/v1/ledger/snapshot", "/v1/ledger/snapshots/1"])
        {
            await _client.ReadAsync(404, path);
            await _client.ReadAsync(400, WithNonsense(path));
        }
    }

    private async Task SubmitAsync()
    {
        LedgerSession session = await LedgerSession.StartAsync(fixture);
        foreach (string path in (string[])["/v1/ledger/simulate", "/v1/ledger/transactions"])
        {
            byte[] transaction = BcsFormat.ToBytes(session.Sign(0, new ReserveSpace(1 << 20, 2)));
            await _client.SendAsync(200, HttpMethod.Post, path, ContractClient.Json(JsonSerializer.Serialize(new { transaction })));
            await _client.SendAsync(400, HttpMethod.Post, path, ContractClient.Body([9]));
            await _client.SendAsync(403, HttpMethod.Post, path, ContractClient.Body(new byte[140_000]));
        }
    }

    /// <summary>Sets a price for reads, which also applies to all later steps.</summary>
    private async Task PayAsync(string[] reads, string blob)
    {
        await PaidNetwork.VoteAsync(fixture.Network, PaidNetwork.Price);
        await fixture.Network.Clock.AdvanceEpochsAsync(1, Test);
        foreach (string path in reads)
            await _client.SendAsync(402, HttpMethod.Get, path, null);
        await _client.SendAsync(402, HttpMethod.Post, "/v1alpha/blobs/concat", ContractClient.Json($$"""{"ids":["{{blob}}"]}"""));
        TestReader reader = await TestReader.StartAsync(fixture.Network, deposit: 1_000_000);
        await _client.ReadAsync(200, $"/v1/read-channels/{reader.Account.Address}");
        await _client.ReadAsync(200, $"/v1/read-channels/{UnknownObject}");
        await _client.ReadAsync(400, "/v1/read-channels/me");
    }
}
