using System.Collections.Concurrent;
using System.Security.Cryptography;
using Walrus.Storage.Spooling;

namespace Walrus.Gateway.Resuming;

/// <summary>The uploads that were started and not yet forgotten, those of an earlier process included.</summary>
internal sealed class ResumableUploads
{
    /// <summary>Digits of an upload's id after the name of its gateway.</summary>
    public const int IdLength = 32;

    private readonly ConcurrentDictionary<string, ResumableUpload> _uploads = new(StringComparer.Ordinal);
    private readonly UploadFiles _files;
    private readonly string _gateway;
    private readonly SpoolSpace _space;
    private readonly TimeProvider _time;

    /// <summary>The uploads of a folder.</summary>
    /// <param name="folder">Where they rest.</param>
    /// <param name="gateway">The name of this gateway, which theirs begin with.</param>
    /// <param name="space">What their bytes take room from.</param>
    /// <param name="time">The clock.</param>
    public ResumableUploads(string folder, string gateway, SpoolSpace space, TimeProvider time)
    {
        (_files, _gateway, _space, _time) = (new UploadFiles(folder), gateway, space, time);
        foreach ((string id, UploadRecord record) in _files.Load())
        {
            _uploads[id] = new ResumableUpload(id, record, _files, space, time);
            space.CountDisk(BytesOf(record));
        }
    }

    /// <summary>Begins one.</summary>
    public ResumableUpload Begin(UploadRecord record)
    {
        Forget();
        string id = _gateway + RandomNumberGenerator.GetHexString(IdLength, lowercase: true);
        ResumableUpload upload = new(id, record, _files, _space, _time);
        upload.Save(record);
        return _uploads[id] = upload;
    }

    public ResumableUpload? Find(string? id) => id is not null && _uploads.TryGetValue(id, out ResumableUpload? upload) ? upload : null;

    /// <summary>Gives one up.</summary>
    public void Remove(ResumableUpload upload)
    {
        if (!_uploads.TryRemove(upload.Id, out _))
            return;
        _files.Delete(upload.Id);
        _space.GiveDisk(BytesOf(upload.Record));
    }

    /// <summary>Gives up those whose client has not come for long.</summary>
    private void Forget()
    {
        foreach (ResumableUpload upload in _uploads.Values)
        {
            if (upload.TimeLeft < TimeSpan.Zero && upload.IsIdle)
                Remove(upload);
        }
    }

    /// <summary>Bytes on disk: once there is an answer, none.</summary>
    private static long BytesOf(UploadRecord record) => record.Status is null ? record.Received : 0;
}
