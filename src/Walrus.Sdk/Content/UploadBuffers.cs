using Walrus.Client.Buffers;
using Walrus.Client.Encryption;
using Walrus.Client.Text;
using Walrus.Core.Encoding;
using Walrus.Core.Parameters;

namespace Walrus.Sdk;

/// <summary>
/// Provides random access to the streams of one upload, for encoding and retries. Non-seekable streams and ciphertext must be buffered.
/// Small content is buffered in memory, and large content in a temporary file. An encrypted upload never writes plaintext to that file.
/// </summary>
internal sealed class UploadBuffers(RedStuffParameters network, EncryptionKey? encryption, string idempotencyKey) : IDisposable
{
    private const int MaxMemoryBytes = 256 << 10;

    private readonly List<IDisposable> _files = [];
    private readonly List<(Stream Content, long Start)> _given = [];
    private long _usedBytes;

    /// <summary>Whether the upload succeeded. If not, disposal rewinds the caller's streams so that the caller can retry.</summary>
    public bool IsStored { get; set; }

    public async Task<IBlobSource> AddAsync(Stream content, CancellationToken cancellationToken)
    {
        if (content.CanSeek)
            Remember(content);
        IBlobSource source =
            content.CanSeek ? new StreamSource(content) : await CopyAsync(content, cancellationToken).ConfigureAwait(false);
        long length = encryption is null ? source.Length : EncryptedFormat.EncryptedLength(source.Length);
        RequireFit(length);
        _usedBytes += length;
        if (encryption is null)
            return source;
        Stream encrypted = length <= MaxMemoryBytes ? new MemoryStream((int)length) : Track(TemporaryFile.Create());
        await Task.Run(
            () => encryption.Encrypt(source, idempotencyKey, encrypted, cancellationToken), cancellationToken).ConfigureAwait(false);
        encrypted.Position = 0;
        return new StreamSource(encrypted);
    }

    /// <summary>Returns advice on how to create a network with a higher limit.</summary>
    public static string Advise(RedStuffParameters larger, string limit) =>
        $"With {larger.Shards} shards it holds {limit}: set Shards = {larger.Shards} in the WalrusNetworkOptions of a test, "
        + $"or start a new server with --shards {larger.Shards}.";

    public void Dispose()
    {
        _files.ForEach(static file => file.Dispose());
        foreach ((Stream content, long start) in _given.Where(static given => given.Content.CanSeek))
            content.Position = IsStored ? content.Length : start;
    }

    private void Remember(Stream content)
    {
        if (content.Length > 0 && content.Position >= content.Length)
        {
            throw new ArgumentException(
                $"The stream is at its end, so none of its {content.Length} bytes would be stored. Set Position to 0.", nameof(content));
        }

        _given.Add((content, content.Position));
    }

    private async Task<IBlobSource> CopyAsync(Stream content, CancellationToken cancellationToken)
    {
        byte[] buffer = new byte[MaxMemoryBytes];
        int count =
            await content.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, cancellationToken).ConfigureAwait(false);
        if (count < buffer.Length)
            return new MemoryBlobSource(buffer.AsMemory(0, count));
        if (encryption is not null)
        {
            EncryptedSpool spool = Track(new EncryptedSpool());
            await CopyRestAsync(bytes => spool.Append(bytes.Span)).ConfigureAwait(false);
            return spool;
        }

        FileStream file = Track(TemporaryFile.Create());
        await CopyRestAsync(bytes => file.Write(bytes.Span)).ConfigureAwait(false);
        file.Position = 0;
        return new StreamSource(file);

        async Task CopyRestAsync(Action<ReadOnlyMemory<byte>> write)
        {
            for (long total = 0; count > 0; count = await content.ReadAsync(buffer, cancellationToken).ConfigureAwait(false))
            {
                total += count;
                RequireFit(total);
                write(buffer.AsMemory(0, count));
            }
        }
    }

    private T Track<T>(T file) where T : IDisposable
    {
        _files.Add(file);
        return file;
    }

    private void RequireFit(long length)
    {
        if (length <= network.MaxBlobSize - _usedBytes)
            return;
        string limit =
            $"The content is too large: a blob of this network of {network.Shards} shards holds at most {network.MaxBlobSize} bytes.";
        string advice = ShardAdvice.ForBlob(_usedBytes + length) is { } larger
            ? Advise(larger, $"{larger.MaxBlobSize} bytes")
            : "Split it, or store it through S3.";
        throw new WalrusException(WalrusError.Refused, $"{limit} {advice}");
    }

    private sealed class StreamSource(Stream stream) : IBlobSource
    {
        private readonly Lock _lock = new();
        private readonly long _start = stream.Position;

        public long Length { get; } = Math.Max(0, stream.Length - stream.Position);

        public void Read(long offset, Span<byte> destination)
        {
            lock (_lock)
            {
                stream.Position = _start + offset;
                stream.ReadExactly(destination);
            }
        }
    }
}
