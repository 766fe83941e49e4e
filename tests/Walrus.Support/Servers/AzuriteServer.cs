using System.Diagnostics;
using System.Globalization;
using Azure.Storage.Blobs;

namespace Walrus.Support.Servers;

/// <summary>A private, in-memory instance of Azurite, the Azure Storage emulator. It listens on loopback and starts on first use.</summary>
public sealed class AzuriteServer : IAsyncDisposable
{
    private const string Account = "devstoreaccount1";

    // The emulator's published key.
    private const string Key = "Eby8vdM02xNOcqFlqUwJPLlmEtlCDXJ1OUzFT50uSRZ6IFsuFq2UVErCz4I6tq/K1SZFPTOtr/KBHBeksoGMGw==";

    private readonly int _port = FreePorts.Take();
    private readonly Lazy<Task<Process>> _started;
    private Process? _tables;
    private int _containers;

    public AzuriteServer() => _started = new Lazy<Task<Process>>(StartAsync);

    /// <summary>Additional command-line arguments, such as those for HTTPS and OAuth.</summary>
    public IReadOnlyList<string> Arguments { get; init; } = [];

    /// <summary>Returns the account's URL without credentials, for an instance that serves HTTPS.</summary>
    public async Task<string> GetSecureAddressAsync()
    {
        await GetConnectionStringAsync();
        return $"https://127.0.0.1:{_port}/{Account}";
    }

    /// <summary>Starts the server if necessary, and returns its connection string.</summary>
    public async Task<string> GetConnectionStringAsync()
    {
        Needs.Check(Tool.Azurite);
        await _started.Value;
        return $"DefaultEndpointsProtocol=http;AccountName={Account};AccountKey={Key};BlobEndpoint=http://127.0.0.1:{_port}/{Account};";
    }

    /// <summary>Starts the table service, and returns its connection string.</summary>
    public async Task<string> StartTablesAsync()
    {
        Needs.Check(Tool.Azurite);
        int port = FreePorts.Take();
        _tables = await ServerProcess.StartAsync(
            ServerProcess.Find("azurite-table", "Azurite", FoldersOfPackages()),
            ["--tableHost", "127.0.0.1", "--tablePort", $"{port}", "--inMemoryPersistence", "--silent", "--disableTelemetry"],
            listens: "successfully");
        return $"DefaultEndpointsProtocol=http;AccountName={Account};AccountKey={Key};TableEndpoint=http://127.0.0.1:{port}/{Account};";
    }

    /// <summary>Returns a client for a uniquely named container that does not exist yet.</summary>
    public async Task<BlobContainerClient> GetContainerAsync() =>
        new(await GetConnectionStringAsync(), $"test-{Interlocked.Increment(ref _containers)}");

    public async ValueTask DisposeAsync()
    {
        if (_started.IsValueCreated)
            await ServerProcess.KillAsync(await _started.Value);
        if (_tables is not null)
            await ServerProcess.KillAsync(_tables);
    }

    private Task<Process> StartAsync() => ServerProcess.StartAsync(
        ServerProcess.Find("azurite-blob", "Azurite", FoldersOfPackages()),
        [
            "--blobHost", "127.0.0.1", "--blobPort", _port.ToString(CultureInfo.InvariantCulture),
            "--inMemoryPersistence", "--skipApiVersionCheck", "--silent", "--disableTelemetry", .. Arguments,
        ],
        listens: "successfully listens");

    /// <summary>Returns the folders in which ./test may have installed Azurite, by searching upward from the build output.</summary>
    private static IEnumerable<string> FoldersOfPackages()
    {
        for (DirectoryInfo? folder = new(AppContext.BaseDirectory); folder is not null; folder = folder.Parent)
            yield return Path.Combine(folder.FullName, "artifacts", "azurite", "node_modules", ".bin");
    }
}
