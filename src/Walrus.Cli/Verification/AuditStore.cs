using Walrus.Cli.Development;
using Walrus.Cli.Output;
using Walrus.Client.Auditing;
using Walrus.Ledger.Networks;
using Walrus.Storage.States;

namespace Walrus.Cli.Verification;

/// <summary>Keeps the state of an audit in a temporary folder, or in memory if RocksDB is not installed.</summary>
internal sealed class AuditStore(CommandConsole console) : IDisposable
{
    private ScratchStateStore? _store;

    public LedgerAudit Begin(Genesis genesis)
    {
        if (!RocksLibrary.TryLoad(DevelopmentServer.Folders(AppContext.BaseDirectory)))
        {
            console.Error.WriteLine("The server's RocksDB library was not found, so the ledger's state is kept in memory.");
            return new LedgerAudit(genesis);
        }

        _store = new ScratchStateStore(CreateFolder());
        return new LedgerAudit(_store.Options, genesis);
    }

    public void Dispose() => _store?.Dispose();

    private static string CreateFolder()
    {
        try
        {
            return Directory.CreateTempSubdirectory("walrus-verify-").FullName;
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            throw new CommandFailedException(
                $"The temporary folder {Path.GetTempPath()} cannot be written. {ex.Message}", Failure.TemporaryFolderAdvice);
        }
    }
}
