using Walrus.Cli.Blobs;
using Walrus.Cli.Output;
using Walrus.Core.Encoding;
using Walrus.Core.Parameters;

namespace Walrus.Cli.Storing;

/// <summary>The files to store. All of them are opened before anything is paid for, so a mistyped name costs nothing.</summary>
internal sealed class InputFiles : IDisposable
{
    private readonly List<BlobFile> _files = [];
    private readonly IReadOnlyList<string> _paths;

    /// <summary>Opens the files. Secret input from a pipe is encrypted before it is buffered on disk.</summary>
    /// <exception cref="CommandFailedException">A path does not exist or is a folder.</exception>
    public InputFiles(IReadOnlyList<string> paths, CommandConsole console, bool areSecret = false)
    {
        _paths = paths;
        try
        {
            foreach (string path in paths)
                _files.Add(BlobFile.Open(path, console, areSecret));
        }
        catch (CommandFailedException exception)
        {
            Dispose();
            throw new CommandFailedException(exception.Message, $"{exception.Next} Nothing was stored.");
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    /// <summary>The files, with their paths as the user entered them.</summary>
    public IEnumerable<(string Path, IBlobSource Source)> All => _paths.Zip(_files, static (path, file) => (path, file.Source));

    /// <summary>The total size of the files in bytes.</summary>
    public long Size => _files.Sum(static file => file.Source.Length);

    /// <summary>Checks that each file fits in one blob.</summary>
    /// <exception cref="CommandFailedException">A file is too large.</exception>
    public void RequireFit(RedStuffParameters parameters)
    {
        foreach ((string path, IBlobSource source) in All)
            NetworkBlobId.RequireFit(path, source, parameters);
    }

    /// <summary>Replaces each file with an encrypted temporary copy.</summary>
    public void Encrypt(EncryptionKey key, CancellationToken cancellationToken)
    {
        for (int i = 0; i < _files.Count; i++)
        {
            using BlobFile plain = _files[i];
            _files[i] = plain.Encrypt(key, cancellationToken);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (BlobFile file in _files)
            file.Dispose();
    }
}
