using System.Text.Json;
using Walrus.Core.Hashing;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Checkpoints;
using Walrus.Network.Support.Gateway;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Gateway.Evm;

/// <summary>Helpers for requesting proofs from a test network.</summary>
internal static class EvmRoutes
{
    public static async Task<JsonElement> GetEvmAsync(this WalrusNetwork network, string path, int status = 200) =>
        await ReadAsync(network.Gateway.GetAsync(new Uri($"/v1/evm/{path}", UriKind.Relative)), status);

    public static Task<JsonElement> PostProofAsync(this WalrusNetwork network, IEnumerable<BlobId> blobs, BlobId? one, int status = 200) =>
        ReadAsync(
            network.Gateway.PostAsJsonAsync("/v1/evm/proofs", new { blobs = blobs.Select(static id => $"{id}"), @for = one?.ToString() }),
            status);

    public static async Task<BlobId> StorePermanentAsync(this WalrusNetwork network, int seed, uint epochs = 10, int length = 100) =>
        (await network.Client.StoreAsync(GatewayFixture.Bytes(seed, length), epochs, permanent: true)).BlobId;

    public static async Task<BlobId> StoreCompactAsync(this WalrusNetwork network)
    {
        using ByteArrayContent content = new(new byte[100]);
        Uri route = new("/v1/blobs?encoding_type=compact&permanent=true&epochs=10", UriKind.Relative);
        JsonElement stored = await ReadAsync(network.Gateway.PutAsync(route, content), 200);
        return BlobId.Parse(stored.GetProperty("newlyCreated").GetProperty("blobObject").GetProperty("blobId").GetString()!);
    }

    public static byte[] Hex(this JsonElement answer, string name) => Convert.FromHexString(answer.GetProperty(name).GetString()![2..]);

    public static Bytes32 Leaf(this BlobId blob) => Keccak256.Hash(blob.Bytes.ToArray());

    public static ulong Now(this WalrusNetwork network) => (ulong)network.Clock.Read().Now.ToUnixTimeSeconds();

    public static CommitteeRoster Roster(this WalrusNetwork network) =>
        network.Ledger.Read(static machine => CommitteeRoster.Of(machine.CurrentCommittee));

    public static ulong? Verify(this WalrusNetwork network, JsonElement answer, Bytes32 node) =>
        new ProofVerifier(network.LedgerGenesis, network.Roster()).Verify(answer.Hex("proof"), node, network.Now());

    private static async Task<JsonElement> ReadAsync(Task<HttpResponseMessage> request, int status)
    {
        using HttpResponseMessage answer = await request;
        string body = await answer.Content.ReadAsStringAsync();
        Assert.True((int)answer.StatusCode == status, $"{answer.StatusCode}: {body}");
        return body.StartsWith('{') ? JsonElement.Parse(body) : JsonSerializer.SerializeToElement(body);
    }
}
