using System.Text.Json;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Evm;
using Walrus.Network.Support.Gateway;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Gateway.Evm;

/// <summary>
/// Records proofs from running networks in <c>artifacts/evm.json</c>. The contracts suite then checks these proofs on two EVMs. The regular
/// tests use a copy of that file, <c>tests/vectors/evm.json</c>.
/// </summary>
[Suite(Suite.Contracts)]
public sealed class EvmVectorCampaign
{
    private const int Alterations = 60;

    private static readonly JsonSerializerOptions Format = new(JsonSerializerDefaults.Web) { WriteIndented = true };

    [Fact]
    public async Task Networks_of_4_10_and_100_nodes_produce_valid_proofs()
    {
        (object four, byte[] foreign) = await RecordFourAsync();
        object[] networks = [four, await RecordTenAsync(foreign), await RecordHundredAsync()];
        string folder = Directory.CreateDirectory(Path.Combine(Repository.Root, "artifacts")).FullName;
        await File.WriteAllTextAsync(Path.Combine(folder, "evm.json"), JsonSerializer.Serialize(new { networks }, Format) + "\n");
    }

    private static async Task<(object Record, byte[] Proof)> RecordFourAsync()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 10, Operators = 4, Seed = 4 });
        EvmVectors vectors = new("4 operators, ordered by the committee", network);
        await vectors.DeployAsync();
        BlobId blob = await network.StorePermanentAsync(0);
        byte[] proof = await vectors.ProveAsync("every node signs", [blob], blob);
        await vectors.ReadAsync(blob, GatewayFixture.Bytes(0, 100), offset: 25, length: 75);
        await network.Clock.AdvanceEpochsAsync(2);
        await vectors.ProveAsync("the same committee, two epochs later", [blob], blob);
        return (vectors.ToRecord(), proof);
    }

    private static async Task<object> RecordTenAsync(byte[] foreign)
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 10, Shards = 10, Seed = 10 });
        EvmVectors vectors = new("10 nodes", network);
        await vectors.DeployAsync();
        var blobs = new BlobId[1000];
        await Parallel.ForAsync(0, blobs.Length, new ParallelOptions { MaxDegreeOfParallelism = 16 }, async (index, _) =>
            blobs[index] = await network.StorePermanentAsync(index));
        await vectors.ProveAsync("every node signs", blobs[..1], blobs[0]);
        await vectors.ProveAsync("1,000 blobs", blobs, one: null);
        await vectors.ProveAsync("one of 1,000 blobs", blobs, blobs[500]);
        Assert.Null(vectors.Add("another network", foreign, default, blobs[0], network.Now()));

        byte[] proof = await WithoutAsync(network, 3, () => vectors.ProveAsync("a third absent", blobs[..5], blobs[2]));
        AddOtherTimes(vectors, proof, blobs[2], network.Now());
        AddAlterations(vectors, proof, blobs[2], network.Now());
        Assert.Null(vectors.Add("another blob", proof, default, blobs[3], network.Now()));
        Assert.Null(vectors.Add("an inner node as a blob", proof[..^32], default, new(new BlobTree(blobs[..5]).Root), network.Now()));

        await vectors.ChangeCommitteeAsync();
        await vectors.ProveAsync("after a hand-over", blobs[..1], blobs[0]);
        return vectors.ToRecord();
    }

    private static async Task<object> RecordHundredAsync()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 100, Shards = 301, Seed = 100 });
        EvmVectors vectors = new("100 nodes", network);
        await vectors.DeployAsync();
        byte[] content = GatewayFixture.Bytes(7, 10_000_000);
        BlobId blob = await network.StorePermanentAsync(7, length: content.Length);
        await vectors.ReadAsync(blob, content, offset: 5_000_000, length: 32);
        await vectors.ReadAsync(blob, content, offset: content.Length - 1, length: 1);
        await vectors.ProveAsync("every node signs", [blob], blob);
        await WithoutAsync(network, 33, () => vectors.ProveAsync("a third absent", [blob], blob));
        await vectors.ChangeCommitteeAsync();
        await vectors.ProveAsync("after a hand-over", [blob], blob);
        return vectors.ToRecord();
    }

    private static async Task<byte[]> WithoutAsync(WalrusNetwork network, int nodes, Func<Task<byte[]>> prove)
    {
        await Task.WhenAll(network.Nodes.Take(nodes).Select(static node => node.StopAsync()));
        byte[] proof = await prove();
        await Task.WhenAll(network.Nodes.Take(nodes).Select(static node => node.StartAsync()));
        Assert.Equal(nodes, ProofVerifier.CountAbsent(proof));
        return proof;
    }

    private static void AddOtherTimes(EvmVectors vectors, byte[] proof, BlobId blob, ulong now)
    {
        Assert.NotNull(vectors.Add("as old as allowed", proof, default, blob, now + ProofVerifier.MaxAge));
        Assert.Null(vectors.Add("too old", proof, default, blob, now + ProofVerifier.MaxAge + 1));
        Assert.NotNull(vectors.Add("as far ahead as allowed", proof, default, blob, now - ProofVerifier.Tolerance));
        Assert.Null(vectors.Add("dated ahead", proof, default, blob, now - ProofVerifier.Tolerance - 1));
    }

    private static void AddAlterations(EvmVectors vectors, byte[] proof, BlobId blob, ulong now)
    {
        Random random = new(43);
        for (int count = 0; count < Alterations; count++)
        {
            int at = random.Next(proof.Length);
            (string title, byte[] altered) = (count % 6) switch
            {
                0 => ($"cut at byte {at}", proof[..at]),
                1 => ($"a word inserted at byte {at}", [.. proof[..at], .. new byte[32], .. proof[at..]]),
                _ => ($"a bit of byte {at} flipped", [.. proof[..at], (byte)(proof[at] ^ (1 << random.Next(8))), .. proof[(at + 1)..]]),
            };
            Assert.Null(vectors.Add(title, altered, default, blob, now));
        }
    }
}
