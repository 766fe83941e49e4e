using Walrus.Client.Collections;
using Walrus.Gateway.Websites;

namespace Walrus.Gateway.Collections;

/// <summary>A file, and the collection that has it.</summary>
internal sealed record FoundFile(Manifest Collection, ManifestFile File);

/// <summary>The files of a collection for one request, and those of the version before it.</summary>
internal sealed class CollectionFiles(Manifest collection, Func<ValueTask<Manifest?>>? openEarlier, CancellationToken cancellationToken)
    : IWebsiteFiles<FoundFile>
{
    public ValueTask<FoundFile?> FindAsync(string path) => FindAsync(collection, path);

    public async ValueTask<FoundFile?> FindEarlierAsync(string path)
    {
        try
        {
            return openEarlier is not null && await openEarlier() is { } earlier ? await FindAsync(earlier, path) : null;
        }
        catch (Exception gone) when (gone is RefusalException { StatusCode: 404 or 451 } or InvalidManifestException)
        {
            // An earlier version may have been deleted, or have been a mistake.
            return null;
        }
    }

    public async ValueTask<bool> HasFolderAsync(string folder) =>
        folder.Length == 0 || await collection.ListAsync(folder, cancellationToken).AnyAsync(cancellationToken);

    /// <summary>Links usually have composed letters, while files from macOS may not.</summary>
    private async ValueTask<FoundFile?> FindAsync(Manifest manifest, string path)
    {
        ManifestFile? file = await manifest.FindAsync(path, cancellationToken);
        if (file is null && UnicodeForms.Decompose(path) is var decomposed && decomposed != path)
            file = await manifest.FindAsync(decomposed, cancellationToken);
        return file is null ? null : new FoundFile(manifest, file);
    }
}
