using Walrus.Client.Collections;
using Walrus.Gateway.Websites;

namespace Walrus.Gateway.Collections;

/// <summary>Looks up the files of a collection for one request.</summary>
internal sealed class CollectionFiles(Manifest collection, string? hidden, CancellationToken cancellationToken)
    : IWebsiteFiles<ManifestFile>
{
    /// <summary>Finds a file. Links usually use composed Unicode characters, but file names from macOS may be decomposed.</summary>
    public async ValueTask<ManifestFile?> FindAsync(string path)
    {
        if (path == hidden)
            return null;
        ManifestFile? file = await collection.FindAsync(path, cancellationToken);
        if (file is null && UnicodeForms.Decompose(path) is var decomposed && decomposed != path)
            file = await collection.FindAsync(decomposed, cancellationToken);
        return file;
    }

    public async ValueTask<bool> HasFolderAsync(string folder) =>
        folder.Length == 0 || await collection.ListAsync(folder, cancellationToken).AnyAsync(cancellationToken);
}
