using System.Security.Cryptography;
using Walrus.Client.Collections;
using Walrus.Core.Identifiers;

namespace Walrus.Sdk;

/// <summary>The temporary file that a collection's file is written to, until it is complete and verified.</summary>
internal sealed class PartFile : IDisposable
{
    private readonly ManifestFile _file;
    private readonly FileStream _content;
    private readonly IncrementalHash? _hash;

    /// <summary>Opens the part to write a step and those after it. The bytes of earlier steps are kept.</summary>
    public PartFile(string path, ManifestRoot root, FileStep first)
    {
        _file = first.File;
        FileMode mode = first.Index == 0 ? FileMode.Create : FileMode.Open;
        _content = new FileStream(path, mode, FileAccess.ReadWrite, FileShare.None, bufferSize: 0);
        if (_file.Chunks.Length <= 1)
            return;

        // Chunks that match their hashes can still add up to another file, and those of a small file may not have been checked.
        _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        if (first.Index == 0)
            return;
        _content.SetLength(BytesBefore(root, first));
        byte[] buffer = new byte[Chunk.MaxBytes];
        while (_content.Read(buffer) is > 0 and int count)
            _hash.AppendData(buffer, 0, count);
    }

    public static long BytesBefore(ManifestRoot root, FileStep step) =>
        step.File.Chunks.Take(step.Index).Sum(chunk => (long)root.PlainLengthOf(chunk));

    /// <summary>Whether a local file exists with exactly the content of a collection's file.</summary>
    public static bool HasContent(string path, ManifestFile file)
    {
        if (new FileInfo(path) is not { Exists: true } info || info.Length != file.Size)
            return false;
        // A pipe or a device has no size, and opening it could block.
        using Stream content = file.Size == 0 ? Stream.Null : File.OpenRead(path);
        return new Bytes32(SHA256.HashData(content)) == file.Hash;
    }

    /// <summary>Returns the first step that an earlier run has not written. The last is always written, as it finishes the file.</summary>
    public static FileStep FindNextStep(string path, ManifestRoot root, ManifestFile file)
    {
        if (file.Chunks.Length <= 1 || !File.Exists(path))
            return new FileStep(file, 0);
        using FileStream part = File.OpenRead(path);
        byte[] buffer = new byte[Chunk.MaxBytes];
        return new FileStep(file, file.Chunks.SkipLast(1).TakeWhile(IsNext).Count());

        bool IsNext(Chunk chunk)
        {
            Span<byte> bytes = buffer.AsSpan(0, root.PlainLengthOf(chunk));
            return part.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false) == bytes.Length && Chunk.HashOf(bytes) == chunk.Hash;
        }
    }

    public void Append(ReadOnlySpan<byte> bytes)
    {
        _content.Write(bytes);
        _hash?.AppendData(bytes);
    }

    /// <summary>Closes the part, and returns its path.</summary>
    /// <exception cref="InvalidManifestException">The chunks do not add up to the file's hash. The part is then removed.</exception>
    public string Finish()
    {
        _content.Dispose();
        if (_hash is null || new Bytes32(_hash.GetHashAndReset()) == _file.Hash)
            return _content.Name;
        File.Delete(_content.Name);
        throw _file.HasWrongHash();
    }

    public void Dispose()
    {
        _content.Dispose();
        _hash?.Dispose();
    }
}
