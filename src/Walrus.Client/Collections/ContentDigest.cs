using System.Security.Cryptography;
using System.Text;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Collections;

/// <summary>Computes the digest of a set of files, which depends only on their paths and their bytes (collections 1).</summary>
internal sealed class ContentDigest : IDisposable
{
    private readonly IncrementalHash _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);

    /// <summary>Returns the digest of files that are in the order of their paths.</summary>
    public static Bytes32 Of(IEnumerable<(string Path, Bytes32 Hash)> files)
    {
        using ContentDigest digest = new();
        foreach ((string path, Bytes32 hash) in files)
            digest.Add(path, hash);
        return digest.Finish();
    }

    public static async Task<Bytes32> OfAsync(Manifest manifest, CancellationToken cancellationToken)
    {
        using ContentDigest digest = new();
        await foreach (ManifestFile file in manifest.ReadAllAsync(cancellationToken).ConfigureAwait(false))
            digest.Add(file.Path, file.Hash);
        return digest.Finish();
    }

    public void Dispose() => _hash.Dispose();

    private void Add(string path, Bytes32 hash) => _hash.AppendData(Encoding.UTF8.GetBytes($"{hash}  {path}\n"));

    private Bytes32 Finish() => new(_hash.GetHashAndReset());
}
