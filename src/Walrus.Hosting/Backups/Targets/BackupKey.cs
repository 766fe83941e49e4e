using System.Security.Cryptography;
using System.Text;
using Walrus.Client.Buffers;
using Walrus.Client.Encryption;
using Walrus.Core.Encoding;
using Walrus.Core.Files;
using static Walrus.Client.Encryption.EncryptedFormat;

namespace Walrus.Hosting.Backups.Targets;

/// <summary>
/// The key of a target. It encrypts files in the format of docs/spec/encryption.md. Half of a file's salt is random, and the other half
/// authenticates the file's name, so that no file can pass for another.
/// </summary>
/// <param name="targetId">The target whose files these are, or null for a header, which states that id.</param>
internal sealed class BackupKey(byte[] key, byte[]? targetId = null)
{
    public const string Option = "--encryption-key-file";

    private const int RandomBytes = SaltBytes / 2;

    private readonly byte[] _bindingKey = Derive(key, targetId ?? [], "backup-files");

    /// <summary>Reads a key file. Errors omit the path, in case the operator has passed the key itself.</summary>
    /// <exception cref="BackupException">The file is missing or has no key.</exception>
    public static BackupKey Read(string file)
    {
        if (!File.Exists(file))
            throw new BackupException($"The file of {Option} does not exist.");

        // The file may be a pipe, whose length is unknown.
        using FileStream stream = File.OpenRead(file);
        byte[] content = new byte[EncryptionKeyFile.MaxBytes + 1];
        int length = stream.ReadAtLeast(content, content.Length, throwOnEndOfStream: false);
        return new BackupKey(EncryptionKeyFile.Parse(content.AsSpan(0, length))
            ?? throw new BackupException($"The file of {Option} has no key: 32 random bytes, raw, in hex or in Base64."));
    }

    /// <summary>Writes a new key into a file that only its owner can read.</summary>
    public static void Generate(string file) => DurableFile.Create(
        file, Encoding.ASCII.GetBytes($"{RandomNumberGenerator.GetHexString(2 * EncryptionKeyFile.KeyBytes, lowercase: true)}\n"),
        UnixFileMode.UserRead | UnixFileMode.UserWrite);

    /// <summary>Returns the key of one target's files, so that those of another target with the same key cannot pass for them.</summary>
    public BackupKey Within(byte[] id) => new(key, id);

    /// <summary>Derives the key whose hashes of blob ids are the names of files.</summary>
    public byte[] DeriveNamingKey() => Derive(key, targetId ?? [], "backup-blobs");

    /// <summary>Returns the encrypted form of a file, which is computed as it is read. The content must not change meanwhile.</summary>
    public IBlobSource Encrypt(string name, IBlobSource content) =>
        new EncryptedSource(key, CreateSalt(RandomNumberGenerator.GetBytes(RandomBytes), name), content);

    /// <summary>Decrypts a whole file, so that nobody sees a byte of one that turns out to be damaged.</summary>
    /// <exception cref="DamagedFileException">The file was not written under this name with this key, or has changed since.</exception>
    public async Task<Spool> DecryptAsync(string name, long encryptedLength, FillBuffer fill, string? scratchFolder)
    {
        long length = FindPlainLength(encryptedLength) ?? throw new DamagedFileException($"The file {name} has an impossible length.");
        byte[] header = new byte[HeaderBytes];
        await fill(header);
        byte[] salt = CreateSalt(header.AsSpan(MagicBytes, RandomBytes), name);
        if (!CryptographicOperations.FixedTimeEquals(header, [.. Magic, .. salt]))
            throw new DamagedFileException($"The file {name} is damaged, or was written with another key or under another name.");

        Spool plain = new(length, scratchFolder);
        try
        {
            await DecryptChunksAsync(salt, length, fill, plain.Stream);
            plain.Stream.Position = 0;
            return plain;
        }
        catch (Exception exception)
        {
            plain.Dispose();
            if (exception is AuthenticationTagMismatchException)
                throw new DamagedFileException($"The file {name} is damaged or truncated.", exception);
            throw;
        }
    }

    private async Task DecryptChunksAsync(byte[] salt, long length, FillBuffer fill, Stream plain)
    {
        using AesGcm cipher = CreateCipher(key, salt);
        using PooledBytes buffer = PooledBytes.Rent(ChunkBytes + TagBytes);
        for (long index = 0; index < CountChunks(length); index++)
        {
            int size = ChunkLength(index, length);
            Memory<byte> chunk = buffer.Memory[..(size + TagBytes)];
            await fill(chunk);
            cipher.Decrypt(Nonce(index, length), chunk.Span[..size], chunk.Span[size..], chunk.Span[..size]);
            await plain.WriteAsync(chunk[..size]);
        }
    }

    private byte[] CreateSalt(ReadOnlySpan<byte> random, string name)
    {
        byte[] named = [.. random, .. Encoding.UTF8.GetBytes(name)];
        return [.. random, .. HMACSHA256.HashData(_bindingKey, named).AsSpan(0, SaltBytes - RandomBytes)];
    }

    private sealed class EncryptedSource(byte[] key, byte[] salt, IBlobSource content) : IBlobSource
    {
        public long Length => EncryptedLength(content.Length);

        public void Read(long offset, Span<byte> destination)
        {
            using AesGcm cipher = CreateCipher(key, salt);
            using PooledBytes buffer = PooledBytes.Rent(ChunkBytes + TagBytes);
            byte[] header = [.. Magic, .. salt];
            while (!destination.IsEmpty)
            {
                (long index, long skipped) = Math.DivRem(offset - HeaderBytes, ChunkBytes + TagBytes);
                Span<byte> rest = offset < HeaderBytes
                    ? header.AsSpan((int)offset)
                    : EncryptChunk(cipher, index, buffer.Memory.Span)[(int)skipped..];
                int count = Math.Min(rest.Length, destination.Length);
                ArgumentOutOfRangeException.ThrowIfZero(count, nameof(offset));
                rest[..count].CopyTo(destination);
                destination = destination[count..];
                offset += count;
            }
        }

        private Span<byte> EncryptChunk(AesGcm cipher, long index, Span<byte> buffer)
        {
            int size = ChunkLength(index, content.Length);
            content.Read(index * ChunkBytes, buffer[..size]);
            cipher.Encrypt(Nonce(index, content.Length), buffer[..size], buffer[..size], buffer.Slice(size, TagBytes));
            return buffer[..(size + TagBytes)];
        }
    }
}
