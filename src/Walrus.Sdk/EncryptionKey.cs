using System.Security.Cryptography;
using System.Text;
using Walrus.Client.Collections;
using Walrus.Client.Encryption;
using Walrus.Core.Encoding;
using Walrus.Sdk;
using static Walrus.Client.Encryption.EncryptedFormat;

namespace Walrus;

/// <summary>A secret that encrypts content with AES-256-GCM before it leaves the client. Readers can still seek.</summary>
public sealed class EncryptionKey
{
    private const int KeyBytes = EncryptionKeyFile.KeyBytes;

    private readonly byte[] _key;

    /// <summary>
    /// Creates a key from 32 random bytes. Also accepts the content of a key file, in which the bytes are written in hex or Base64. Do not
    /// pass a password.
    /// </summary>
    public EncryptionKey(ReadOnlySpan<byte> key) =>
        _key = key.Length == KeyBytes
            ? key.ToArray()
            : EncryptionKeyFile.Parse(key)
                ?? throw new ArgumentException($"A key has {KeyBytes} bytes, not {key.Length}. They may be in hex or Base64.", nameof(key));

    /// <summary>The keys that are derived from this one for private collections.</summary>
    internal CollectionKey ForCollections => field ??= new CollectionKey(_key);

    /// <summary>Generates a random key. Save its bytes, because the content cannot be decrypted without them.</summary>
    public static EncryptionKey Generate() => new(RandomNumberGenerator.GetBytes(KeyBytes));

    /// <summary>Returns a copy of the key's bytes.</summary>
    public byte[] Export() => [.. _key];

    /// <summary>
    /// Encrypts content. The salt is derived from the idempotency key and the content, so a retried upload produces the same blob, and
    /// different content gets a different cipher key.
    /// </summary>
    internal void Encrypt(IBlobSource content, string idempotencyKey, Stream destination, CancellationToken cancellationToken)
    {
        byte[] saltKey = Derive(_key, Encoding.UTF8.GetBytes(idempotencyKey), "salt");
        using var hash = IncrementalHash.CreateHMAC(HashAlgorithmName.SHA256, saltKey);
        foreach (Memory<byte> chunk in Chunks(content, cancellationToken))
            hash.AppendData(chunk.Span);
        byte[] salt = hash.GetHashAndReset();
        destination.Write([.. Magic, .. salt]);

        using AesGcm cipher = CreateCipher(_key, salt);
        byte[] encrypted = new byte[ChunkBytes + TagBytes];
        foreach ((int index, Memory<byte> chunk) in Chunks(content, cancellationToken).Index())
        {
            hash.AppendData(chunk.Span);
            cipher.Encrypt(
                Nonce(index, content.Length), chunk.Span, encrypted.AsSpan(0, chunk.Length), encrypted.AsSpan(chunk.Length, TagBytes));
            destination.Write(encrypted, 0, chunk.Length + TagBytes);
        }

        // Encrypting different bytes with the same salt would reuse nonces.
        if (!hash.GetHashAndReset().AsSpan().SequenceEqual(salt))
            throw new IOException("The content changed while it was being encrypted.");
    }

    /// <summary>Wraps a seekable stream to decrypt it. The stream is disposed with the result, or immediately on failure.</summary>
    internal async Task<Stream> DecryptAsync(Stream encrypted, CancellationToken cancellationToken)
    {
        DecryptingStream? plain = null;
        try
        {
            byte[] header = new byte[HeaderBytes];
            await encrypted.ReadAtLeastAsync(header, HeaderBytes, throwOnEndOfStream: false, cancellationToken).ConfigureAwait(false);
            if (FindPlainLength(encrypted.Length) is not { } length || !header.AsSpan().StartsWith(Magic))
                throw new WalrusException(WalrusError.DecryptionFailed, "The content is not encrypted, or is truncated.");
            plain = new DecryptingStream(encrypted, CreateCipher(_key, header[MagicBytes..]), length);
            // Loading the first chunk detects a wrong key early. It also authenticates empty content, which is never read.
            await plain.LoadAsync(0, cancellationToken).ConfigureAwait(false);
            return plain;
        }
        catch
        {
            await (plain ?? encrypted).DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    private static IEnumerable<Memory<byte>> Chunks(IBlobSource content, CancellationToken cancellationToken)
    {
        byte[] buffer = new byte[ChunkLength(0, content.Length)];
        for (long index = 0; index < CountChunks(content.Length); index++)
        {
            cancellationToken.ThrowIfCancellationRequested();
            Memory<byte> chunk = buffer.AsMemory(0, ChunkLength(index, content.Length));
            content.Read(index * ChunkBytes, chunk.Span);
            yield return chunk;
        }
    }

    private sealed class DecryptingStream(Stream encrypted, AesGcm cipher, long length) : SeekableReadStream(length)
    {
        private readonly byte[] _chunk = new byte[ChunkBytes + TagBytes];
        private long? _loaded;

        public async Task LoadAsync(long index, CancellationToken cancellationToken)
        {
            _loaded = null;
            int size = ChunkLength(index, Length);
            encrypted.Position = HeaderBytes + index * _chunk.Length;
            await encrypted.ReadExactlyAsync(_chunk.AsMemory(0, size + TagBytes), cancellationToken).ConfigureAwait(false);
            try
            {
                cipher.Decrypt(Nonce(index, Length), _chunk.AsSpan(0, size), _chunk.AsSpan(size, TagBytes), _chunk.AsSpan(0, size));
                _loaded = index;
            }
            catch (CryptographicException exception)
            {
                throw new WalrusException(
                    WalrusError.DecryptionFailed,
                    $"Chunk {index} does not decrypt: the key is wrong, or the content was changed or truncated.", exception);
            }
        }

        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            // After a seek to or beyond the end, only the last chunk can prove that the content was not truncated.
            long last = CountChunks(Length) - 1;
            if (CanRead && Position >= Length && _loaded != last)
                await LoadAsync(last, cancellationToken).ConfigureAwait(false);
            return await base.ReadAsync(buffer, cancellationToken).ConfigureAwait(false);
        }

        protected override async ValueTask<int> ReadAtPositionAsync(Memory<byte> buffer, CancellationToken cancellationToken)
        {
            (long index, long offset) = Math.DivRem(Position, ChunkBytes);
            if (_loaded != index)
                await LoadAsync(index, cancellationToken).ConfigureAwait(false);
            int count = Math.Min(buffer.Length, ChunkBytes - (int)offset);
            _chunk.AsMemory((int)offset, count).CopyTo(buffer);
            return count;
        }

        protected override void Dispose(bool disposing)
        {
            cipher.Dispose();
            encrypted.Dispose();
            base.Dispose(disposing);
        }
    }
}
