using System.Collections.Concurrent;
using System.Security.Cryptography;
using Walrus.Storage.Spooling;

namespace Walrus.Gateway.Resuming;

/// <summary>Tracks the resumable uploads that have not been removed yet, including those started by a previous process.</summary>
internal sealed class ResumableUploads
{
    /// <summary>The number of hex digits that follow the gateway's name in an upload id.</summary>
    public const int IdLength = 32;

    private readonly ConcurrentDictionary<string, ResumableUpload> _uploads = new(StringComparer.Ordinal);
    private readonly UploadFiles _files;
    private readonly string _gateway;
    private readonly SpoolSpace _space;
    private readonly TimeProvider _time;

    /// <summary>Loads the uploads from a folder.</summary>
    /// <param name="folder">The folder in which uploads are stored.</param>
    /// <param name="gateway">The name of this gateway, which is the prefix of upload ids.</param>
    /// <param name="space">The disk quota that uploads count against.</param>
    public ResumableUploads(string folder, string gateway, SpoolSpace space, TimeProvider time)
    {
        (_files, _gateway, _space, _time) = (new UploadFiles(folder), gateway, space, time);
        foreach ((string id, UploadRecord record) in _files.Load())
        {
            _uploads[id] = new ResumableUpload(id, record, _files, space, time);
            space.CountDisk(BytesOf(record));
        }
    }

    /// <summary>Starts a new upload.</summary>
    public ResumableUpload Begin(UploadRecord record)
    {
        Forget();
        string id = _gateway + RandomNumberGenerator.GetHexString(IdLength, lowercase: true);
        ResumableUpload upload = new(id, record, _files, _space, _time);
        upload.Save(record);
        return _uploads[id] = upload;
    }

    public ResumableUpload? Find(string? id) => id is not null && _uploads.TryGetValue(id, out ResumableUpload? upload) ? upload : null;

    /// <summary>Removes an upload and deletes its files.</summary>
    public void Remove(ResumableUpload upload)
    {
        if (!_uploads.TryRemove(upload.Id, out _))
            return;
        _files.Delete(upload.Id);
        _space.GiveDisk(BytesOf(upload.Record));
    }

    /// <summary>Removes the idle uploads that have expired.</summary>
    private void Forget()
    {
        foreach (ResumableUpload upload in _uploads.Values)
        {
            if (upload.HasExpired && upload.IsIdle)
                Remove(upload);
        }
    }

    /// <summary>Returns an upload's size on disk, which is zero once the store operation has completed.</summary>
    private static long BytesOf(UploadRecord record) => record.Status is null ? record.Received : 0;
}
