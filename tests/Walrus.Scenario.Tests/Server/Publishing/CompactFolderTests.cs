using System.Security.Cryptography;
using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;

namespace Walrus.Scenario.Tests.Server.Publishing;

/// <summary>Measures the space that a compact collection takes on a default server.</summary>
public sealed class CompactFolderTests(ITestOutputHelper output) : IDisposable
{
    private const int FileBytes = 2_000_000;

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    // maxBytes includes a fixed overhead of about 6 MB for the collection's root blob, which has the full encoding.
    [Fact]
    public Task A_folder_of_16_MB_takes_at_most_twice_its_size() => PublishAsync(files: 8, maxBytes: 32_000_000);

    [Fact, Suite(Suite.Publishing)]
    public Task A_folder_of_1_GB_takes_at_most_1600_MB() => PublishAsync(files: 500, maxBytes: 1_600_000_000);

    private static long SizeOf(string folder) =>
        new DirectoryInfo(folder).EnumerateFiles("*", SearchOption.AllDirectories).Sum(static file => file.Exists ? file.Length : 0);

    private async Task PublishAsync(int files, long maxBytes)
    {
        string data = _folder.Of("data"), source = Directory.CreateDirectory(_folder.Of("source")).FullName;
        for (int i = 0; i < files; i++)
            await File.WriteAllBytesAsync(Path.Combine(source, $"{i}.bin"), RandomNumberGenerator.GetBytes(FileBytes));
        await using ServerProcessHandle server = await ServerProcessHandle.StartAsync(ServerPorts.Find(), data);
        using WalrusAccount account = WalrusAccount.FromFile(Path.Combine(data, "keys", "development.account.key"));
        using WalrusClient walrus = new(server.Gateway.BaseAddress!, new() { Account = account });
        long before = SizeOf(data);

        PublishedCollection published = await walrus.Collections.PublishAsync(source, new() { Encoding = EncodingType.Compact });

        IAsyncEnumerable<LedgerBlob> blobs = new OwnedObjects(new LedgerClient(server.Gateway), account.Address).GetBlobsAsync();
        long charged = await blobs.Select(static blob => (long)blob.Storage.Size).SumAsync(), written = SizeOf(data) - before;
        output.WriteLine($"Timing: {published.Size} bytes are charged as {charged}, and the data folder grew by {written}");
        Assert.InRange(charged, published.Size, maxBytes);
        Assert.InRange(written, published.Size, maxBytes);
        WalrusCollection collection = await walrus.Collections.OpenAsync(published.Id);
        Assert.Equal(await File.ReadAllBytesAsync(Path.Combine(source, "7.bin")), await collection.ReadAllBytesAsync("7.bin"));
    }
}
