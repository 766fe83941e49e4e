using System.Text;
using Walrus.Core.Encoding;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Ledger.Accounts;
using Walrus.Network.Support.Cli.Support;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Cli.Network;

/// <summary>Tests the network commands against a real network.</summary>
public sealed class RealNetworkTests : IAsyncLifetime
{
    private static readonly byte[] Bytes = [1, 2, 3];
    private static readonly VerifiedBlobMetadata Blob =
        new BlobEncoder(new RedStuffParameters(7)).ComputeMetadata(new MemoryBlobSource(Bytes));

    private readonly TemporaryFolder _folder = new();
    private WalrusNetwork _network = null!;
    private string _wallet = null!;

    public async ValueTask InitializeAsync()
    {
        _network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 7 });
        byte[] key = new byte[33];
        key.AsSpan(1).Fill(7);
        _wallet = _folder.Write("key", Encoding.ASCII.GetBytes(Convert.ToBase64String(key)));
        using Ed25519Account account = Ed25519Account.FromSeed(key.AsSpan(1));
        await _network.Holder.PayAsync(account.Address, 1_000_000_000);
    }

    public async ValueTask DisposeAsync()
    {
        await _network.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task Valid_commands_succeed_and_rejected_commands_explain_the_reason()
    {
        CliRun id = await RunAsync("blob-id", _folder.Write("file", Bytes), "--url", "http://gateway.test");
        id.AssertDone();
        Assert.Equal(Blob.BlobId.ToString(), id.Out.Trim());

        string root = Blob.Metadata.ComputeRoot().ToString();
        (await RegisterAsync(root, epochs: 99))
            .AssertFails(1, "Invalid value '99' for --epochs: the network stores blobs for 1 to 53 epochs.");
        (await RegisterAsync(new string('5', 64), epochs: 2))
            .AssertFails(1, "the blob id does not match the root hash and the size (EInvalidBlobId)");
        Assert.Equal(Blob.BlobId.ToString(), (await RegisterAsync(root, epochs: 2)).Json().GetProperty("blobId").GetString());

        (await RunAsync("read", new string('A', 43)))
            .AssertFails(1, "The gateway refused to read blob", "(BLOB_NOT_FOUND)", "Check the blob id");
        (await RunAsync("read-balance", "withdraw", "--wallet", _wallet))
            .AssertFails(1, "the account has no read balance at this gateway (EChannelNotFound)");
        (await RunAsync("read-balance", "deposit", "--amount", "1000", "--wallet", _wallet))
            .AssertFails(1, "the account does not have enough WAL (EInsufficientBalance)");
    }

    private Task<CliRun> RegisterAsync(string root, int epochs) => RunAsync(
        "register", "--blob-id", Blob.BlobId.ToString(), "--root-hash", root, "--size",
        $"{Bytes.Length}", "--epochs", $"{epochs}", "--wallet", _wallet, "--json");

    // A command blocks its thread until it finishes.
    private async Task<CliRun> RunAsync(params string[] arguments)
    {
        using HttpMessageHandler gateway = _network.CreateGatewayHandler();
        return await Task.Run(() => CliRun.Of(gateway, arguments));
    }
}
