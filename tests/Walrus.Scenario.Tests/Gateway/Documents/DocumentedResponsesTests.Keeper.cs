using Walrus.Client.Json;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Gateway.Evm;
using Walrus.Network.Support.Gateway;
using Walrus.Runtime.Http;

namespace Walrus.Scenario.Tests.Gateway.Documents;

public sealed partial class DocumentedResponsesTests
{
    private async Task AskKeeperAsync()
    {
        await using SocketGateway gateway = await SocketGateway.StartAsync(
            fixture.Network, static options => options with { MaxBodySize = SmallBody }, keeper: new FixedKeeper());
        ContractClient keeper = _client.Of(gateway.Http);
        foreach ((int status, ContractClient client) in ((int, ContractClient)[])[(200, keeper), (404, _client)])
        {
            foreach (string route in (string[])["keeper", "quote?sizes=1,2", "orders/0x1", "endowments/1"])
                await client.ReadAsync(status, $"/v1/evm/{route}");
            await client.SendAsync(status, HttpMethod.Put, "/v1/evm/orders/0x1/blobs", ContractClient.Body([1]));
        }

        await keeper.ReadAsync(400, "/v1/evm/quote?sizes=many");
        await keeper.ReadAsync(400, "/v1/evm/orders/nonsense");
        await keeper.ReadAsync(400, "/v1/evm/endowments/nonsense");
        await keeper.SendAsync(400, HttpMethod.Put, "/v1/evm/orders/nonsense/blobs", ContractClient.Body([1]));
        await keeper.SendAsync(413, HttpMethod.Put, "/v1/evm/orders/0x1/blobs", ContractClient.Body(new byte[SmallBody + 1]));
    }

    /// <summary>A fake keeper, because a real one needs an Ethereum chain.</summary>
    private sealed class FixedKeeper : IKeeperService
    {
        public KeeperBody Describe() => new(1, "0x1", "0x2", "0x3", 4, [new KeeperTokenBody("0x0", "5", "6")]);

        public KeeperQuoteBody Quote(long[] sizes, string? token, ulong? seconds) => new("0x1", "0x0", 1, 2, 3, "4", "5", 6);

        public KeeperOrderBody FindOrder(string id) =>
            id == "0x1" ? new("awaitingUpload", [default(BlobId)], null) : throw RefusalException.Malformed("not an id");

        public KeeperEndowmentBody FindEndowment(ulong id) => new(1, null, "2", true, 1, false, "3", "2");

        public Task<KeeperOrderBody> TakeAsync(string id, IBlobSource blob, CancellationToken cancellationToken) =>
            Task.FromResult(new KeeperOrderBody("declined", [], "it is too large"));
    }
}
