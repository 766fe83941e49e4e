using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Walrus.Client.Http;
using Walrus.Client.Ledger;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Proofs;
using Walrus.Testing;

namespace Walrus.Network.Tests.Packages.Client;

/// <summary>Tests a client that trusts only the genesis against dishonest gateways and nodes.</summary>
public sealed class VerificationTests(NetworkFixture fixture) : NetworkTest(fixture)
{
    [Fact, Scenario]
    public async Task The_trusted_genesis_can_be_JSON_from_a_gateway_in_any_text_encoding()
    {
        byte[] bytes = NewBytes();
        using WalrusClient writer = Network.CreateClient(Options(false));
        WalrusBlob blob = await writer.StoreAsync(bytes);
        foreach (byte[] file in SavedText.InEveryEncoding(await Network.Gateway.GetStringAsync("/v1/ledger/genesis")))
        {
            using WalrusClient walrus = Network.CreateClient(Options(true) with { TrustedGenesis = file });
            Assert.Equal(bytes, await walrus.ReadAllBytesAsync(blob.BlobId));
        }
    }

    [Theory, InlineData("bytes"), InlineData("epochs"), InlineData("permanence")]
    public async Task A_gateway_that_changes_the_content_or_options_of_an_upload_is_detected(string changed)
    {
        using WalrusClient walrus = Intercept(Options(true), (request, forward) =>
        {
            if (request.Method == HttpMethod.Put && changed == "bytes")
                request.Content = new ByteArrayContent(NewBytes());
            else if (request.Method == HttpMethod.Put)
                request.RequestUri = new Uri(request.RequestUri!, changed == "epochs" ? "?epochs=4&permanent=true" : "?epochs=5");
            return forward();
        });

        await FailsAsync(WalrusError.VerificationFailed, walrus.StoreAsync(NewContent(), new() { Epochs = 5, Permanent = true }));
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Wrong_content_from_a_gateway_affects_only_a_client_that_does_not_verify(bool verifies)
    {
        byte[] bytes = NewBytes(), wrong = NewBytes();
        WalrusBlob blob = await Network.Walrus.StoreAsync(new MemoryStream(bytes));
        using WalrusClient walrus =
            Intercept(Options(verifies), async (request, forward) => Asks(request, "/v1/blobs/") ? Answer(wrong) : await forward());

        Assert.Equal(verifies ? bytes : wrong, await ReadAllAsync(walrus.OpenReadAsync(blob.BlobId)));
    }

    [Fact]
    public async Task A_gateway_that_reports_a_false_committee_is_detected()
    {
        WalrusBlob blob = await Network.Walrus.StoreAsync(NewContent());
        JsonNode info = JsonNode.Parse(await Network.Gateway.GetStringAsync("/v1/ledger/info"))!;
        JsonNode members = info["committee"]!["members"]!;
        members[0]!["blsKey"] = (string)members[1]!["blsKey"]!;
        using WalrusClient walrus = Intercept(Options(true), async (request, forward) =>
            Asks(request, "/info") ? Answer(JsonSerializer.SerializeToUtf8Bytes(info)) : await forward());

        await FailsAsync(WalrusError.VerificationFailed, walrus.OpenReadAsync(blob.BlobId));
    }

    [Fact, Scenario]
    public async Task A_gateway_that_drops_transactions_and_reports_success_is_detected()
    {
        using WalrusAccount account = await Network.CreateAccountAsync();
        byte[] success = [];
        int honest = 3;
        using WalrusClient walrus = Intercept(
            Options(true) with { Account = account }, async (request, forward) => !Asks(request, "/transactions")
                ? await forward()
                : Answer(honest-- > 0 ? success = await (await forward()).Content.ReadAsByteArrayAsync() : success));
        WalrusBlob blob = await walrus.StoreAsync(NewContent(), new() { Epochs = 2 });

        await FailsAsync(WalrusError.VerificationFailed, walrus.StoreAsync(NewContent()));
        await FailsAsync(WalrusError.VerificationFailed, walrus.Account.ExtendAsync(blob, 1));
        await FailsAsync(WalrusError.VerificationFailed, walrus.Account.DeleteAsync(blob));
    }

    [Fact]
    public async Task The_client_does_not_pay_twice_when_a_gateway_falsely_reports_a_failure()
    {
        using WalrusAccount account = await Network.CreateAccountAsync();
        using WalrusClient walrus = Intercept(Options(true) with { Account = account }, async (request, forward) =>
        {
            HttpResponseMessage answer = await forward();
            ErrorEnvelope denial = new(ErrorStatus.InvalidArgument, "EWrongNonce", ErrorDomains.Ledger, "sign again");
            return Asks(request, "/transactions")
                ? new((HttpStatusCode)denial.HttpCode) { Content = new ByteArrayContent(denial.ToJsonUtf8()) }
                : answer;
        });

        Assert.True((await FailsAsync(WalrusError.Refused, walrus.StoreAsync(NewContent()))).MayHavePaid);
        Assert.Equal(1ul, (await new LedgerClient(Network.Gateway).GetAccountAsync(account.Address)).Nonce);
    }

    [Fact, Scenario]
    public async Task A_read_tolerates_three_dishonest_nodes_and_throws_when_all_are_dishonest()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync();
        using WalrusAccount account = await network.CreateAccountAsync();
        using WalrusClient walrus = network.CreateClient(network.CreateVerifyingOptions() with { Account = account });
        byte[] bytes = NewBytes(50_000);
        WalrusBlob blob = await walrus.StoreAsync(new MemoryStream(bytes));
        // Rotate through all nodes, so that the nodes that a read contacts first are also tested as liars.
        foreach (WalrusTestNode[] liars in network.Nodes.Chunk(3))
        {
            await Task.WhenAll(liars.Select(node => node.InjectAsync(TestFault.Lie)));
            Assert.Equal(bytes, await ReadAllAsync(walrus.OpenReadAsync(blob.BlobId)));
            await walrus.StoreAsync(NewContent());
            await Task.WhenAll(liars.Select(node => node.HealAsync()));
        }

        await Task.WhenAll(network.Nodes.Select(node => node.InjectAsync(TestFault.Lie)));
        await FailsAsync(WalrusError.Unavailable, ReadAllAsync(walrus.OpenReadAsync(blob.BlobId)));
    }

    [Fact, Scenario]
    public async Task Forged_proofs_are_detected()
    {
        BlobId blob = (await Network.Walrus.StoreAsync(NewContent())).BlobId;
        AvailabilityProof proof = await ProofAsync(Network, blob);
        await using WalrusNetwork foreign = await WalrusNetwork.StartAsync(new() { Nodes = 1, Seed = 2 });
        AvailabilityProof[] forgeries =
        [
            proof with { Evidence = proof.Evidence with { Value = null } },
            proof with { Evidence = proof.Evidence with { Value = proof.Evidence.Value! with { PermanentEnd = new Epoch(99) } } },
            proof with { Checkpoint = proof.Checkpoint with { Header = proof.Checkpoint.Header with { Height = 1_000_000 } } },
            await ProofAsync(Network, default),
            await ProofAsync(foreign, blob),
        ];

        foreach (AvailabilityProof forgery in forgeries)
        {
            using WalrusClient walrus = Replaying(Options(true), () => forgery);
            await FailsAsync(WalrusError.VerificationFailed, walrus.OpenReadAsync(blob));
            Assert.Equal(0ul, walrus.VerifiedHeight);
        }
    }

    [Fact, Scenario]
    public async Task Stale_ledger_state_is_detected_by_its_height_and_by_its_age()
    {
        using WalrusAccount account = await Network.CreateAccountAsync();
        AvailabilityProof? replayed = null;
        using WalrusClient walrus = Replaying(Options(true) with { Account = account }, () => replayed);
        WalrusBlob blob = await walrus.StoreAsync(NewContent()), kept = await walrus.StoreAsync(NewContent());
        AvailabilityProof old = await ProofAsync(Network, blob.BlobId);
        await walrus.Account.DeleteAsync(blob);
        replayed = old;
        using WalrusClient restarted = Replaying(Options(true) with { MinHeight = walrus.VerifiedHeight }, () => old),
            fresh = Replaying(Options(true), () => old);

        await FailsAsync(WalrusError.StaleState, walrus.FindAsync(blob.BlobId));
        await FailsAsync(WalrusError.StaleState, restarted.OpenReadAsync(blob.BlobId));
        Assert.NotNull(await fresh.FindAsync(blob.BlobId));
        await Network.Clock.AdvanceEpochsAsync(2);
        await FailsAsync(WalrusError.StaleState, fresh.FindAsync(blob.BlobId));

        replayed = null;
        Assert.NotEmpty(await ReadAllAsync(walrus.OpenReadAsync(kept.BlobId)));
    }

    private static Task<AvailabilityProof> ProofAsync(WalrusNetwork network, BlobId blob) =>
        new LedgerClient(network.Gateway).GetProofAsync(blob, new Epoch(1));

    private WalrusClient Replaying(WalrusClientOptions options, Func<AvailabilityProof?> proof) =>
        Intercept(options, async (request, forward) =>
            Asks(request, "/proofs/") && proof() is { } given ? Answer(BcsFormat.ToBytes(given)) : await forward());
}
