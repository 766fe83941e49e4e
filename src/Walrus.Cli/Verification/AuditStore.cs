using Walrus.Cli.Development;
using Walrus.Cli.Output;
using Walrus.Client.Auditing;
using Walrus.Client.Ledger;
using Walrus.Ledger.Networks;
using Walrus.Storage.States;

namespace Walrus.Cli.Verification;

/// <summary>Keeps the state of an audit in a temporary folder, or in memory if RocksDB is not installed.</summary>
internal sealed class AuditStore(CommandConsole console) : IDisposable
{
    private ScratchStateStore? _store;

    public LedgerAudit Begin(Genesis genesis) => Open() is { } store ? new LedgerAudit(store.Options, genesis) : new LedgerAudit(genesis);

    public LedgerAudit Begin(Genesis genesis, SignedSnapshot signed, IEnumerable<ReadOnlyMemory<byte>> frames) =>
        new(Open()?.Options, genesis, signed, frames);

    public void Dispose() => _store?.Dispose();

    private ScratchStateStore? Open()
    {
        if (!RocksLibrary.TryLoad(DevelopmentServer.Folders(AppContext.BaseDirectory)))
        {
            console.Error.WriteLine("The server's RocksDB library was not found, so the ledger's state is kept in memory.");
            return null;
        }

        return _store = new ScratchStateStore(CreateFolder());
    }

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
