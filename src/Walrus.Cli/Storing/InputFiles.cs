using Walrus.Cli.Blobs;
using Walrus.Cli.Output;
using Walrus.Core.Encoding;
using Walrus.Core.Parameters;

namespace Walrus.Cli.Storing;

/// <summary>Files that are to be stored, all open before the first is paid for: a wrong name among them costs nothing.</summary>
internal sealed class InputFiles : IDisposable
{
    private readonly List<BlobFile> _files = [];
    private readonly IReadOnlyList<string> _paths;

    /// <summary>Opens files.</summary>
    /// <exception cref="CommandFailedException">One is missing, or is a folder.</exception>
    public InputFiles(IReadOnlyList<string> paths, CommandConsole console)
    {
        _paths = paths;
        try
        {
            foreach (string path in paths)
                _files.Add(BlobFile.Open(path, console));
        }
        catch (CommandFailedException failed)
        {
            Dispose();
            throw new CommandFailedException(failed.Message, $"{failed.Next} Nothing was stored.");
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    /// <summary>The files with the names that they were given by.</summary>
    public IEnumerable<(string Path, IBlobSource Source)> All => _paths.Zip(_files, static (path, file) => (path, file.Source));

    /// <summary>Bytes of all files.</summary>
    public long Size => _files.Sum(static file => file.Source.Length);

    /// <summary>Refuses files that are too large for one blob.</summary>
    /// <exception cref="CommandFailedException">One is.</exception>
    public void RequireFit(RedStuffParameters parameters)
    {
        foreach ((string path, IBlobSource source) in All)
            NetworkBlobId.RequireFit(path, source, parameters);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (BlobFile file in _files)
            file.Dispose();
    }
}
