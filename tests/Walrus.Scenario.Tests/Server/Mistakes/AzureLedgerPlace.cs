using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Models;
using Azure.Storage.Blobs.Specialized;

namespace Walrus.Scenario.Tests.Server.Mistakes;

/// <summary>A container of append blobs. Backups are kept in memory.</summary>
internal sealed class AzureLedgerPlace(string connection) : LedgerPlace
{
    private readonly BlobContainerClient _container = new(connection, "walrus-ledger");
    private readonly Dictionary<string, List<(string Blob, BinaryData Bytes)>> _backups = [];

    public override string[] Options => ["--journal", "azure"];

    public override IReadOnlyDictionary<string, string> Environment
    {
        get;
    } = new Dictionary<string, string> { ["ConnectionStrings__blobs"] = connection };

    public override async Task SaveAsync(string name)
    {
        List<(string, BinaryData)> backup = [];
        await foreach (BlobItem blob in _container.GetBlobsAsync())
        {
            Assert.Equal(BlobType.Append, blob.Properties.BlobType);
            backup.Add((blob.Name, (await _container.GetBlobClient(blob.Name).DownloadContentAsync()).Value.Content));
        }

        _backups[name] = backup;
    }

    public override async Task RestoreAsync(string name)
    {
        await EmptyAsync();
        foreach ((string blob, BinaryData bytes) in _backups[name])
        {
            AppendBlobClient target = _container.GetAppendBlobClient(blob);
            await target.CreateAsync();
            await target.AppendBlockAsync(bytes.ToStream());
        }
    }

    public override async Task RemoveAsync() => await _container.DeleteIfExistsAsync();

    public override async Task EmptyAsync()
    {
        await RemoveAsync();
        await _container.CreateAsync();
    }
}
