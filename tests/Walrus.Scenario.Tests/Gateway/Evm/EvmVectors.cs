using System.Text.Json;
using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Checkpoints;
using Walrus.Ledger.Evm;
using Walrus.Ledger.Networks;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Gateway.Evm;

/// <summary>Records a running network's inputs for contracts, in the format of <c>tests/vectors/evm.json</c>.</summary>
internal sealed class EvmVectors(string name, WalrusNetwork network)
{
    private readonly LedgerClient _ledger = new(network.Gateway);
    private readonly List<object> _handovers = [], _proofs = [], _reads = [];
    private (ulong Now, string Checkpoint, string Members) _start;

    /// <summary>Records the arguments for deploying a light client at the current time.</summary>
    public async Task DeployAsync()
    {
        await network.Clock.AdvanceAsync(TimeSpan.FromSeconds(1));
        byte[] checkpoint = EvmFormat.Checkpoint(await _ledger.GetCheckpointAsync(), network.Roster());
        _start = (network.Now(), EvmFormat.ToHex(checkpoint), EvmFormat.ToHex(EvmFormat.Members(network.Roster())));
        await network.Clock.AdvanceAsync(TimeSpan.FromMinutes(5));
    }

    /// <summary>Triples a node's stake, and advances epochs until the committee has changed.</summary>
    public async Task ChangeCommitteeAsync()
    {
        CommitteeRoster outgoing = network.Roster();
        ObjectId last = network.Nodes[^1].Id;
        await network.Holder.StakeAsync(network.Nodes[^1], 2 * network.Ledger.Read(machine => machine.StakeOf(last)));
        for (int epochs = 0; epochs < 3 && network.Roster().Hash == outgoing.Hash; epochs++)
        {
            outgoing = network.Roster();
            await network.Clock.AdvanceEpochsAsync(1);
        }

        CommitteeHandover handover = await _ledger.GetHandoverAsync(outgoing.Epoch);
        Assert.NotEqual(outgoing.Hash, handover.Next.Hash);
        _handovers.Add(new
        {
            Checkpoint = EvmFormat.ToHex(EvmFormat.Checkpoint(handover.Checkpoint, outgoing)),
            Members = EvmFormat.ToHex(EvmFormat.Members(handover.Next)),
            Now = network.Now(),
        });
    }

    /// <summary>Adds a proof for all the given blobs or for one of them, and asserts that it is valid.</summary>
    public async Task<byte[]> ProveAsync(string title, BlobId[] blobs, BlobId? one)
    {
        await network.Clock.AdvanceAsync(TimeSpan.FromSeconds(10));
        JsonElement answer = await network.PostProofAsync(blobs, one);
        Assert.Equal(answer.GetProperty("until").GetUInt64(), Add(title, answer.Hex("proof"), new(answer.Hex("root")), one, network.Now()));
        return answer.Hex("proof");
    }

    /// <summary>Adds arbitrary bytes as a proof, and records and returns the C# verifier's result.</summary>
    public ulong? Add(string title, byte[] proof, Bytes32 root, BlobId? one, ulong now)
    {
        ulong? until = new ProofVerifier(network.LedgerGenesis, network.Roster()).Verify(proof, one?.Leaf() ?? root, now);
        _proofs.Add(new
        {
            Name = title,
            Root = $"0x{one?.Leaf() ?? root}",
            BlobId = one is { } blob ? $"0x{blob.Bytes}" : null,
            Proof = EvmFormat.ToHex(proof),
            Until = until,
            Absent = until is null ? 0 : ProofVerifier.CountAbsent(proof),
            Now = now,
            AfterHandovers = _handovers.Count,
        });
        return until;
    }

    public async Task ReadAsync(BlobId blob, byte[] content, int offset, int length) => _reads.Add(new
    {
        BlobId = $"0x{blob.Bytes}",
        Offset = offset,
        Length = length,
        Size = content.Length,
        Proof = EvmFormat.ToHex((await network.GetEvmAsync($"bytes/{blob}?offset={offset}&length={length}")).Hex("proof")),
        Bytes = EvmFormat.ToHex(content.AsSpan(offset, length)),
    });

    public object ToRecord() => new
    {
        Name = name,
        Nodes = network.Nodes.Count,
        Network = $"{NetworkId.Of(network.LedgerGenesis)}",
        network.LedgerGenesis.EpochDurationMs,
        network.Roster().Certifying.Shards,
        _start.Now,
        _start.Checkpoint,
        _start.Members,
        Handovers = _handovers,
        Proofs = _proofs,
        Reads = _reads,
    };
}
