using Walrus.Storage.Devices;

namespace Walrus.Storage.Slivers.Log;

/// <summary>The file that holds a store's random id. Every segment repeats the id, so the file can be repaired.</summary>
internal sealed class StoreIdentity(IStorageDevice device, Func<Guid> newId)
{
    /// <summary>Returns the store's id. A damaged file is repaired from a segment, and a new id is created if none can be found.</summary>
    /// <param name="onDamaged">Called if the file is damaged or missing although segments exist.</param>
    /// <exception cref="StoreUnwritableException">There is no id yet, and the disk is not writable.</exception>
    public async ValueTask<Guid> FindOrCreateAsync(Action onDamaged, CancellationToken cancellationToken)
    {
        IReadOnlyList<string> names = device.List();
        if (names.Contains(LogFormat.IdentityFile) && await ReadAsync(LogFormat.IdentityFile, 0, cancellationToken) is { } known)
            return known;
        Guid? found = null;
        bool hasSegments = false;
        foreach (string name in names)
        {
            if (!LogFormat.TryParseName(name, out uint number))
                continue;
            hasSegments = true;
            found ??= await ReadAsync(name, number, cancellationToken);
        }
        if (hasSegments)
            onDamaged();
        try
        {
            return await ReplaceAsync(found ?? newId());
        }
        catch (StoreUnwritableException) when (found is not null)
        {
            // While the disk is not writable, the id can still be read from the segments.
            return found.Value;
        }
    }

    /// <summary>Writes the id, replacing the previous one.</summary>
    public async ValueTask<Guid> ReplaceAsync(Guid storeId)
    {
        try
        {
            device.Delete(LogFormat.IdentityFile);
            using IStorageFile file = device.Create(LogFormat.IdentityFile);
            await file.WriteAsync(0, [LogFormat.Header(storeId, number: 0)]);
            await file.SyncAsync();
            device.SyncNames();
            return storeId;
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            throw new StoreUnwritableException(device.Location, ex.Message, ex);
        }
    }

    private async ValueTask<Guid?> ReadAsync(string name, uint number, CancellationToken cancellationToken)
    {
        using IStorageFile file = device.Open(name, FileAccess.Read);
        byte[] bytes = new byte[LogFormat.HeaderLength];
        int read = await file.ReadAsync(0, bytes, cancellationToken);
        string path = Path.Combine(device.Location, name);
        return LogFormat.TryRead(bytes.AsSpan(0, read), path, number, out Guid storeId) ? storeId : null;
    }
}
