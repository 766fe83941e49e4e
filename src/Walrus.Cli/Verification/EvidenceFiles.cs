using Walrus.Client.Files;
using Walrus.Ledger.Networks;

namespace Walrus.Cli.Verification;

/// <summary>Opens the files that <see cref="LedgerFiles"/> reads. Each error names its file.</summary>
internal static class EvidenceFiles
{
    private const int BytesMax = 256 << 20;

    public static Genesis ReadGenesis(string path) => Read(path, LedgerFiles.ReadGenesis);

    /// <summary>Reads a file and parses it with <paramref name="read"/>.</summary>
    /// <exception cref="CommandFailedException">The file does not exist or has the wrong content.</exception>
    public static T Read<T>(string path, Func<ReadOnlyMemory<byte>, T> read)
    {
        if (!File.Exists(path))
            throw new CommandFailedException($"There is no file '{path}'.", "Check the path.");
        if (new FileInfo(path).Length > BytesMax)
            throw new CommandFailedException($"'{path}' is too large.", $"The limit is {BytesMax >> 20} MiB.");
        try
        {
            return read(File.ReadAllBytes(path));
        }
        catch (WrongFileException exception)
        {
            throw new CommandFailedException($"'{path}' {exception.Message}", exception.Advice);
        }
    }
}
