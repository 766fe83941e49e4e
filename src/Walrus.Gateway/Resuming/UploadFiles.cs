using System.Text.Json;
using Microsoft.Win32.SafeHandles;
using Walrus.Core.Files;

namespace Walrus.Gateway.Resuming;

/// <summary>The two files of every resumable upload: its record, replaced whole, and its bytes. Both survive a loss of power.</summary>
/// <param name="folder">Made when it is needed.</param>
internal sealed class UploadFiles(string folder)
{
    private const string RecordExtension = ".json";
    private const string BodyExtension = ".body";
    private const string NewExtension = ".new";

    /// <summary>The uploads that an earlier process left. Those without a readable record are removed.</summary>
    public IEnumerable<(string Id, UploadRecord Record)> Load()
    {
        if (!Directory.Exists(folder))
            yield break;
        HashSet<string> known = [];
        foreach (string path in Directory.GetFiles(folder, "*" + RecordExtension))
        {
            string id = Path.GetFileNameWithoutExtension(path);
            if (Parse(File.ReadAllBytes(path)) is not { } record || !HasBytes(id, record))
                continue;
            known.Add(id);
            yield return (id, record);
        }

        foreach (string path in Directory.GetFiles(folder).Where(path => !known.Contains(Path.GetFileName(path).Split('.')[0])))
            File.Delete(path);
    }

    /// <summary>Opens the bytes of an upload, which are none at first.</summary>
    public SafeFileHandle OpenBody(string id) =>
        File.OpenHandle(
            BodyOf(id), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.Read | FileShare.Delete, FileOptions.Asynchronous);

    /// <summary>Replaces the record.</summary>
    public void Save(string id, UploadRecord record)
    {
        DurableFile.CreateFolder(folder);
        string path = RecordOf(id), fresh = path + NewExtension;
        using (FileStream stream = new(fresh, FileMode.Create, FileAccess.Write))
        {
            JsonSerializer.Serialize(stream, record);
            stream.Flush(flushToDisk: true);
        }

        PortableFile.Move(fresh, path, overwrite: true);
        DurableFile.SyncFolder(folder);
    }

    public void Delete(string id)
    {
        // Bytes without a record are removed at the next start.
        File.Delete(RecordOf(id));
        File.Delete(BodyOf(id));
    }

    private bool HasBytes(string id, UploadRecord record)
    {
        FileInfo body = new(BodyOf(id));
        return record.Status is not null || record.Received == 0 || (body.Exists && body.Length >= record.Received);
    }

    private string RecordOf(string id) => Path.Combine(folder, id + RecordExtension);

    private string BodyOf(string id) => Path.Combine(folder, id + BodyExtension);

    private static UploadRecord? Parse(byte[] json)
    {
        try
        {
            return JsonSerializer.Deserialize<UploadRecord>(json) is { Version: UploadRecord.CurrentVersion } record ? record : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
