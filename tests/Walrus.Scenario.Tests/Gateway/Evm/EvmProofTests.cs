using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Ledger;
using Walrus.Client.StorageNodes;
using Walrus.Core.Bcs;
using Walrus.Core.Encoding;
using Walrus.Core.Hashing;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Core.Signatures;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Evm;
using Walrus.Ledger.Transactions;
using Walrus.Network.Support.Gateway;
using Walrus.Network.Support.Gateway.Publishing;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Replication.Replica;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Gateway.Evm;

public sealed class EvmProofTests
{
    private const ulong Hour = 3600;

    [Fact]
    public async Task A_proof_covers_each_blob_and_lasts_until_the_first_one_expires()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 7 });
        BlobId[] blobs =
            [await network.StorePermanentAsync(1), await network.StorePermanentAsync(2, epochs: 4), await network.StorePermanentAsync(3)];

        JsonElement one = await network.GetEvmAsync($"proofs?blobs={blobs[0]}");
        Assert.Equal(network.Now() + 9 * Hour, network.Verify(one, blobs[0].Leaf()));
        Assert.Equal((network.Now() + 9 * Hour, 0), (one.GetProperty("until").GetUInt64(), ProofVerifier.CountAbsent(one.Hex("proof"))));
        Assert.Null(network.Verify(one, blobs[1].Leaf()));

        // The order of the ids, duplicates, spaces and the id format do not affect the result.
        JsonElement all = await network.GetEvmAsync($"proofs?blobs={blobs[2]},%20{blobs[1]},0x{blobs[0].Bytes},{blobs[2]},");
        Assert.Equal(network.Now() + 3 * Hour, network.Verify(all, new BlobTree(blobs).Root));
        foreach (BlobId blob in blobs)
            Assert.Equal(network.Now() + 3 * Hour, network.Verify(await network.PostProofAsync(blobs, blob), blob.Leaf()));
        await network.GetEvmAsync($"proofs?blobs={blobs[0]}&for={blobs[1]}", status: 400);
        await network.PostProofAsync(Enumerable.Repeat(blobs[0], BlobTree.MaxBlobs + 1), one: null, status: 400);
    }

    [Fact]
    public async Task A_collection_has_no_proof_while_one_of_its_blobs_is_deletable_or_has_expired()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 1, Shards = 7 });
        CollectionFile[] files = [CollectionFile.FromBytes("a", [1, 2, 3])];
        BlobId id = (await network.Walrus.Collections.PublishAsync(files, new() { Epochs = 2 })).Id;
        JsonElement deletable = await network.GetEvmAsync($"proofs?collection={id}", status: 404);
        Assert.Contains("is deletable", $"{deletable}", StringComparison.Ordinal);

        await network.Client.StoreAsync(await network.Client.ReadAsync(id), epochs: 9, permanent: true);
        BlobId pack = (await network.Client.StoreAsync(new byte[] { 1, 2, 3 }, epochs: 3, permanent: true)).BlobId;
        JsonElement whole = await network.GetEvmAsync($"proofs?collection={id}");
        Assert.Equal(network.Now() + 2 * Hour, network.Verify(whole, new BlobTree([id, pack]).Root));

        await network.Clock.AdvanceEpochsAsync(3);
        await network.GetEvmAsync($"proofs?blobs={id}");
        JsonElement expired = await network.GetEvmAsync($"proofs?collection={id}", status: 404);
        Assert.Contains($"{pack} is unknown, expired", $"{expired}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_proof_tolerates_at_most_a_third_of_the_nodes_being_down_or_dishonest()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync();
        (BlobId first, BlobId second) = (await network.StorePermanentAsync(1), await network.StorePermanentAsync(2));
        await network.Nodes[0].StopAsync();
        await network.Nodes[4].StopAsync();
        await network.Nodes[9].InjectAsync(TestFault.Lie);

        JsonElement answer = await network.GetEvmAsync($"proofs?blobs={first}");
        Assert.NotNull(network.Verify(answer, first.Leaf()));
        Assert.InRange(ProofVerifier.CountAbsent(answer.Hex("proof")), 2, 3);

        await network.Nodes[9].StopAsync();
        await network.Nodes[5].StopAsync();
        await network.GetEvmAsync($"proofs?blobs={second}", status: 503);
        Assert.Equal(answer.Hex("proof"), (await network.GetEvmAsync($"proofs?blobs={first}")).Hex("proof"));
        await network.Nodes[5].StartAsync();
        Assert.NotNull(network.Verify(await network.GetEvmAsync($"proofs?blobs={second}"), second.Leaf()));
    }

    [Fact]
    public async Task A_node_signs_only_statements_that_match_its_ledger_and_clock()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync();
        BlobId blob = await network.StorePermanentAsync(1), deletable = (await network.Client.StoreAsync(new byte[1], epochs: 20)).BlobId;
        BlobId compact = await network.StoreCompactAsync();
        var place = network.Services(0).GetRequiredService<CommitteeDirectory>().Locate(network.Nodes[0].Id)!;
        var node = LedgerSource.OfNode(network.Services(0).GetRequiredService<IStorageNodeConnector>(), place.Url, place.NetworkKey);
        StatementRequest truth = new(MinHeight: 1, new Epoch(1), network.Now() * 1000, new Epoch(11), [blob]);

        SignedMessage signed = await SignAsync(truth with { End = new Epoch(5) });
        Assert.Equal(
            (new Epoch(1), new StorageStatement(network.Ledger.Read(static it => it.Network).Bytes, truth.TimeMs, blob.Leaf(), new(5))),
            ProtocolMessage.Parse<StorageStatement>(signed.SerializedMessage.Span));
        (StatementRequest Request, string Cause)[] lies =
        [
            (truth with { End = new Epoch(12) }, "is not permanent until epoch 12"),
            (truth with { End = new Epoch(1) }, "has passed"),
            (truth with { Epoch = new Epoch(0) }, "is in epoch 1"),
            (truth with { Epoch = new Epoch(2) }, "is in epoch 1"),
            (truth with { TimeMs = truth.TimeMs + 32_000 }, "this node's clock"),
            (truth with { TimeMs = truth.TimeMs - 31_000 }, "this node's clock"),
            (truth with { TimeMs = ulong.MaxValue }, "this node's clock"),
            (truth with { Blobs = [blob, deletable] }, $"{deletable} is not permanent"),
            (truth with { Blobs = [blob, compact] }, $"{compact} is compact"),
            (truth with { Blobs = [default] }, "is not permanent"),
            (truth with { Blobs = [] }, "covers 1 to"),
        ];
        foreach ((StatementRequest request, string cause) in lies)
        {
            LedgerApiException refused = await Assert.ThrowsAsync<LedgerApiException>(() => SignAsync(request));
            Assert.Contains(cause, refused.Message, StringComparison.Ordinal);
        }

        await network.Nodes[0].SubmitAsync(new InvalidateBlobId(TestCertificate.Of(network, new InvalidBlobIdMessage(blob))));
        LedgerApiException invalid = await Assert.ThrowsAsync<LedgerApiException>(() => SignAsync(truth));
        Assert.Contains("is not permanent", invalid.Message, StringComparison.Ordinal);
        await network.GetEvmAsync($"proofs?blobs={blob}", status: 404);

        Task<SignedMessage> SignAsync(StatementRequest request) =>
            node.SignStatementAsync(BcsFormat.ToBytes(request), TestContext.Current.CancellationToken);
    }

    [Fact]
    public async Task A_byte_range_proof_contains_the_blob_size_and_every_symbol_in_the_range()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 1, Shards = 10 });
        const int Size = 2790, Symbol = 100, Paths = (4 + 1 + 4) * 32, SizeProof = 41;
        BlobId blob = await network.StorePermanentAsync(seed: 5, length: Size);
        byte[] padded = [.. GatewayFixture.Bytes(5, Size), .. new byte[10]];

        Assert.Equal(blob.Bytes, Blake2b256.Hash((await network.GetEvmAsync($"bytes/{blob}")).Hex("proof")));
        byte[] proof = (await network.GetEvmAsync($"bytes/{blob}?offset=2099&length=691")).Hex("proof");
        Assert.Equal(padded[2000..], proof[SizeProof..].Chunk(Symbol + Paths).SelectMany(static part => part[..Symbol]));
        await network.GetEvmAsync($"bytes/{blob}?offset=2099&length=692", status: 400);
        await network.GetEvmAsync($"bytes/{blob}?offset={ulong.MaxValue}&length=2", status: 400);
    }

    [Fact, Suite(Suite.Contracts)]
    public async Task Deletable_copies_of_a_blob_do_not_affect_the_size_or_expiry_of_its_proof()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 1, Shards = 4 });
        BlobId blob = await network.StorePermanentAsync(1);
        byte[] before = (await network.GetEvmAsync($"proofs?blobs={blob}")).Hex("proof");
        await Parallel.ForAsync(0, 400, new ParallelOptions { MaxDegreeOfParallelism = 16 }, async (_, _) =>
            await AddDeletableCopiesAsync(network, GatewayFixture.Bytes(1, 100), count: 25));
        Assert.Equal(10_000, network.Ledger.Read(machine => machine.ProveAvailability(blob).Value!.Deletable.Length));

        await network.Clock.AdvanceAsync(TimeSpan.FromMinutes(1));
        JsonElement after = await network.GetEvmAsync($"proofs?blobs={blob}");
        Assert.Equal((before.Length, network.Now() + 9 * Hour), (after.Hex("proof").Length, network.Verify(after, blob.Leaf())));
    }

    /// <summary>
    /// Adds copies directly on the ledger, because a gateway would merge identical uploads. The network must have one node.
    /// </summary>
    private static async Task AddDeletableCopiesAsync(WalrusNetwork network, byte[] bytes, int count)
    {
        RedStuffParameters parameters = new(network.Roster().Certifying.Shards);
        VerifiedBlobMetadata blob = new BlobEncoder(parameters).ComputeMetadata(new MemoryBlobSource(bytes));
        TransactionBuilder registrations = new(), certifications = new();
        for (int copy = 0; copy < count; copy++)
        {
            registrations.Add(new ReserveSpace((ulong)parameters.EncodedLength(bytes.Length), 20), out ObjectArgument space);
            registrations.Add(new RegisterBlob(
                space, blob.BlobId, blob.Metadata.ComputeRoot(), (ulong)bytes.Length, (byte)EncodingType.RS2, Deletable: true));
        }

        TestPublisher owner = new(network);
        BlsSecretKey key = network.Services(0).GetRequiredService<LocalNodes>().All[0].ProtocolKey;
        TransactionEffects registered = await owner.SubmitAsync(registrations);
        foreach (ObjectId id in registered.Created.Where(id => network.Ledger.Read(machine => machine.FindBlobObject(id)) is not null))
        {
            var signed = SignedMessage.Sign(key, new Epoch(1), new StorageConfirmation(blob.BlobId, BlobPersistence.Deletable(id)));
            certifications.Add(new CertifyBlob(id, new Certificate(signed.Signature, new byte[] { 1 }, signed.SerializedMessage)));
        }

        await owner.SubmitAsync(certifications);
    }
}
