using System.Net;
using Walrus.Client.Ledger;
using Walrus.Client.Payments;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Transactions;

namespace Walrus.Scenario.Tests.Server.OldData;

/// <summary>Recorded blobs of all kinds: permanent and deletable, tiny and larger, expired and deleted.</summary>
internal static class OldBlobs
{
    /// <summary>The lifetime of the blobs in epochs, which is a hundred years.</summary>
    public const uint Epochs = 50;

    private const ulong PaidAtMost = 1_000_000;

    public static async Task FillAsync(OldNetwork network, HttpClient gateway)
    {
        using Ed25519Account owner = network.OpenKeys().Account(NetworkFounder.DevelopmentAccount);
        await FillAsync(network, gateway, owner);
    }

    /// <summary>Stores the blobs and lets two epochs pass. The <paramref name="owner"/> deletes one of them.</summary>
    public static async Task FillAsync(OldNetwork network, HttpClient gateway, Ed25519Account owner)
    {
        WalrusTestClient client = new(gateway);
        await KeepAsync(network, gateway, Bytes(0, 1));
        await KeepAsync(network, gateway, Bytes(1, 700), permanent: true);
        await KeepAsync(network, gateway, Bytes(2, 15_000));
        await KeepAsync(network, gateway, Repeated(3, 1_500_000), permanent: true);
        byte[] ended = Bytes(4, 900), deleted = Bytes(5, 5_000);
        StoredBlob brief = await client.StoreAsync(ended, epochs: 1);
        await File.WriteAllBytesAsync(Path.Combine(network.Ended, brief.BlobId.ToString()), ended);
        StoredBlob owned = await client.StoreAsync(deleted, Epochs, owner: owner.Address);
        await File.WriteAllBytesAsync(Path.Combine(network.Ended, owned.BlobId.ToString()), deleted);
        await new AccountClient(new LedgerClient(gateway), owner)
            .SubmitAsync(new TransactionBuilder().Add(new DeleteBlob(owned.Object!.Value)));
        await DevelopmentControls.AdvanceAsync(gateway, epochs: 2);
        await KeepAsync(network, gateway, Bytes(6, 1_200));
    }

    /// <summary>Stores a blob, and adds it to the list of blobs that must stay readable.</summary>
    public static async Task KeepAsync(OldNetwork network, HttpClient gateway, byte[] bytes, bool permanent = false)
    {
        BlobId blob = (await new WalrusTestClient(gateway).StoreAsync(bytes, Epochs, permanent)).BlobId;
        await File.WriteAllBytesAsync(Path.Combine(network.Stored, blob.ToString()), bytes);
    }

    public static Task AssertReadsAsync(OldNetwork network, HttpClient gateway) =>
        AssertReadsAsync(network, gateway, blob => new WalrusTestClient(gateway).ReadAsync(blob));

    /// <summary>Reads the blobs from a network that may charge for reads, paying from the recorded development account.</summary>
    public static async Task AssertPaidReadsAsync(OldNetwork network, HttpClient gateway)
    {
        using Ed25519Account reader = network.OpenKeys().Account(NetworkFounder.DevelopmentAccount);
        ReadPayer payer = new(gateway, reader, new ReadPaymentOptions { Limit = PaidAtMost });
        await AssertReadsAsync(network, gateway, async blob =>
        {
            using MemoryStream bytes = new();
            await payer.ReadAsync(blob, bytes);
            return bytes.ToArray();
        });
    }

    /// <summary>Returns a repeating pattern, which still compresses well in the archive after it was encoded.</summary>
    public static byte[] Repeated(int seed, int length)
    {
        byte[] pattern = Bytes(seed, 1000);
        return [.. Enumerable.Range(0, length).Select(i => pattern[i % pattern.Length])];
    }

    private static async Task AssertReadsAsync(OldNetwork network, HttpClient gateway, Func<BlobId, Task<byte[]>> read)
    {
        string[] stored = Directory.GetFiles(network.Stored);
        Assert.NotEmpty(stored);
        foreach (string file in stored)
            Assert.Equal(await File.ReadAllBytesAsync(file), await read(BlobId.Parse(Path.GetFileName(file))));

        foreach (string file in Directory.GetFiles(network.Ended))
        {
            using HttpResponseMessage gone = await gateway.GetAsync(new Uri($"/v1/blobs/{Path.GetFileName(file)}", UriKind.Relative));
            Assert.Equal(HttpStatusCode.NotFound, gone.StatusCode);
        }
    }

    private static byte[] Bytes(int seed, int length)
    {
        byte[] bytes = new byte[length];
        new Random(seed).NextBytes(bytes);
        return bytes;
    }
}
