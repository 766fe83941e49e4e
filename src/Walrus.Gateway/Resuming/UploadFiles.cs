using System.Text.Json;
using Microsoft.Win32.SafeHandles;
using Walrus.Core.Files;

namespace Walrus.Gateway.Resuming;

/// <summary>Manages the two durable files of each resumable upload: its record, which is replaced atomically, and its content.</summary>
/// <param name="folder">The folder, which is created on demand.</param>
internal sealed class UploadFiles(string folder)
{
    private const string RecordExtension = ".json";
    private const string BodyExtension = ".body";

    /// <summary>Loads the uploads that a previous process left. Uploads without a readable record are deleted.</summary>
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

    /// <summary>Opens an upload's content file, and creates it if necessary.</summary>
    public SafeFileHandle OpenBody(string id) =>
        File.OpenHandle(
            BodyOf(id), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.Read | FileShare.Delete, FileOptions.Asynchronous);

    /// <summary>Replaces the record.</summary>
    public void Save(string id, UploadRecord record)
    {
        DurableFile.CreateFolder(folder);
        DurableFile.Replace(RecordOf(id), stream => JsonSerializer.Serialize(stream, record));
    }

    public void Delete(string id)
    {
        // Delete the record first, because a content file without a record is cleaned up at the next start.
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
