using Microsoft.Extensions.Configuration;
using Walrus.Client.S3;
using Walrus.Hosting.Backups.Targets;
using Walrus.Hosting.Options;
using Walrus.Storage.Devices;

namespace Walrus.Hosting.Backups.Runs;

/// <summary>Opens the target that a command names, and refuses one that would not survive the server or would reveal its data.</summary>
internal sealed class TargetAccess(string location, string keyFile, IConfiguration configuration, TimeProvider time) : IDisposable
{
    public const string Init = "--init";

    private readonly ITargetStore _store = BackupTarget.Locate(location, name => configuration[name], time);

    public string Place => _store.Place;

    public async Task<BackupTarget> OpenAsync(CancellationToken cancellationToken) =>
        await BackupTarget.OpenAsync(_store, BackupKey.Read(keyFile), cancellationToken);

    /// <summary>
    /// Throws unless the target exists or the operator has asked for a new one. An empty target usually means a disk that is not mounted.
    /// A missing key is generated, but not used before the operator has had the chance to save it.
    /// </summary>
    public async Task RequireUsableAsync(ServerOptions options, bool mayCreate, CancellationToken cancellationToken)
    {
        if (_store is FolderStore)
            RequireApart(options);
        if (await BackupTarget.ExistsAsync(_store, cancellationToken))
            return;

        const string Save = "Save a copy of the key away from this machine and from the target, because no backup can be read without it.";
        if (!Path.Exists(keyFile))
        {
            BackupKey.Generate(keyFile);
            throw new BackupException($"No backup was made yet. A new key is in {keyFile}. {Save} Then repeat this command with {Init}.");
        }

        if (!mayCreate)
        {
            throw new BackupException(
                $"There are no backups in {Place}. If there should be, mount its disk or correct the name. "
                + $"To begin there, add {Init}. {Save}");
        }
    }

    /// <summary>Opens the target of a running server, and creates it if <paramref name="mayCreate"/> is set.</summary>
    public async Task<BackupTarget> OpenForAsync(
        S3Client server, S3RunBody run, string? scratchFolder, bool mayCreate, CancellationToken cancellationToken)
    {
        BackupKey key = BackupKey.Read(keyFile);
        if (mayCreate && !await BackupTarget.ExistsAsync(_store, cancellationToken))
            await BackupTarget.CreateAsync(_store, key, run.Network, run.Shards, cancellationToken);
        BackupTarget target = await BackupTarget.OpenAsync(_store, key, cancellationToken);
        target.ScratchFolder = Directory.Exists(scratchFolder) ? scratchFolder : null;
        if (target.Network != run.Network)
            throw new BackupException($"{Place} has the backups of network {target.Network}, but this is {run.Network}. Choose another.");
        if (_store is BucketStore && await IsServedByAsync(server, cancellationToken))
            throw new BackupException($"{Place} is a bucket of this server itself. Set AWS_ENDPOINT_URL and the key to another service.");
        return target;
    }

    public void Dispose() => _store.Dispose();

    private static bool IsInside(string path, string folder) =>
        Path.GetRelativePath(Mount.ResolveLinks(folder), Mount.ResolveLinks(path)) is var relative
            && !Path.IsPathRooted(relative) && relative.Split(Path.DirectorySeparatorChar)[0] != "..";

    private void RequireApart(ServerOptions options)
    {
        if (IsInside(Path.GetFullPath(keyFile), Place))
            throw new BackupException("The key must not be in the target, where it would protect nothing. Keep it elsewhere.");
        string?[] own = [options.DataFolder, .. options.Disks ?? []];
        if (own.OfType<string>().FirstOrDefault(folder => IsInside(Place, Path.GetFullPath(folder))) is { } shared)
            throw new BackupException($"The target would be lost with the server's own folder {shared}. Choose another disk.");
    }

    /// <summary>Addresses cannot tell whether two services are one, but the bytes of the target's first file can.</summary>
    private async Task<bool> IsServedByAsync(S3Client server, CancellationToken cancellationToken)
    {
        (string bucket, string root) = BucketStore.Split(location);
        byte[]? stored = await _store.ReadAsync(TargetNames.Header, ReadAllAsync, cancellationToken);
        try
        {
            S3Answer own = await server.CallAsync(new S3Call(HttpMethod.Get, bucket, root + TargetNames.Header), cancellationToken);
            return own.Body.AsSpan().SequenceEqual(stored);
        }
        catch (S3ClientException exception) when (exception.Code is not null)
        {
            return false;
        }

        static async Task<byte[]> ReadAllAsync(long length, FillBuffer fill)
        {
            byte[] bytes = new byte[length];
            await fill(bytes);
            return bytes;
        }
    }
}
