using System.Buffers;
using System.Globalization;
using System.IO.Pipelines;
using System.Security.Cryptography;
using System.Text;
using Walrus.Client.S3;
using Walrus.S3.Model;

namespace Walrus.S3.Protocol.Requests;

/// <summary>
/// Reads a body in any of S3's five payload forms, and verifies its length, signatures and checksums. Bytes are passed on before they are
/// verified, so the caller must not make anything visible until the read completes.
/// </summary>
internal sealed class RequestBody(
    S3Request request, SignatureChain? signatures, TimeSpan silence, TimeProvider time, PipeReader? formFile = null)
{
    public const string PayloadHeader = "x-amz-content-sha256";

    private const string SignedChunks = "STREAMING-AWS4-HMAC-SHA256-PAYLOAD", SignedTrailer = $"{SignedChunks}-TRAILER";
    private const string UnsignedChunks = "STREAMING-UNSIGNED-PAYLOAD-TRAILER";
    private const string AllForms = $"a SHA-256 in hex, {SignatureV4.UnsignedPayload}, {SignedChunks}, {SignedTrailer} or {UnsignedChunks}";
    private const int MaxLineBytes = 1024, MaxTrailerLines = 16;

    private readonly string _form = request.Header(PayloadHeader) ?? SignatureV4.UnsignedPayload;
    private readonly PipeReader _reader = formFile ?? request.Http.Request.BodyReader;
    private string? _trailingChecksum;

    /// <summary>The declared length without chunk framing, or null for a form's file.</summary>
    public long? Length => formFile is not null ? null
        : IsChunked ? request.HeaderNumber("x-amz-decoded-content-length") : request.Http.Request.ContentLength;

    /// <summary>The algorithm of the checksum that the client sends in a header or in the trailer.</summary>
    public ChecksumAlgorithm? Algorithm => request.Header("x-amz-trailer") is { Length: > 0 } trailer
        ? ChecksumAlgorithm.All.FirstOrDefault(known => known.Header.Equals(trailer, StringComparison.OrdinalIgnoreCase))
            ?? throw S3Exception.InvalidRequest($"The trailer '{trailer}' is not a checksum that this server knows.")
        : request.FindChecksumHeader();

    private bool IsChunked => _form is SignedChunks or SignedTrailer or UnsignedChunks;

    /// <summary>Buffers a small body. In CompleteMultipartUpload, a checksum header describes the object rather than the body.</summary>
    public async Task<byte[]> ReadDocumentAsync(int limit, bool checksumCoversBody)
    {
        RequireRoom(Length ?? 0);
        using MemoryStream document = new();
        using Digests digests = new(checksumCoversBody ? Algorithm : null);
        await CopyToAsync(Append, digests, checksumCoversBody ? Algorithm : null);
        return document.ToArray();

        ValueTask Append(ReadOnlyMemory<byte> bytes)
        {
            RequireRoom(document.Length + bytes.Length);
            return document.WriteAsync(bytes);
        }

        void RequireRoom(long length)
        {
            if (length > limit)
                throw new S3Exception(400, "MaxMessageLengthExceeded", $"The body of this request may have {limit} bytes at most.");
        }
    }

    /// <summary>Passes the body to the sink and to the digests, which must include <see cref="Algorithm"/>.</summary>
    public Task CopyToAsync(ByteSink sink, Digests digests) => CopyToAsync(sink, digests, Algorithm);

    private async Task CopyToAsync(ByteSink sink, Digests digests, ChecksumAlgorithm? algorithm)
    {
        if (algorithm is not null && request.FindChecksumHeader() is { } other && other != algorithm)
            throw S3Exception.InvalidRequest($"The request has both {other.Header} and the trailer {algorithm.Header}. Send only one.");

        byte[]? md5 = request.Header("Content-MD5") is { } text ? ChecksumAlgorithm.Md5.Decode(text, "Content-MD5", "InvalidDigest") : null;
        byte[]? checksum = Decode(algorithm is null ? null : request.Header(algorithm.Header));
        long? announced = Length;
        await (IsChunked ? CopyChunksAsync(sink, digests) : CopyPlainAsync(sink, digests));

        if (digests.Length < announced)
            throw Incomplete($"The body ends after {digests.Length} of {announced} bytes.");
        if (IsChunked && algorithm is not null && checksum is null && _trailingChecksum is null)
            throw new S3Exception(400, "MalformedTrailerError", $"The body lacks the trailer {algorithm.Header}, which it announces.");

        if (md5 is not null)
            ChecksumAlgorithm.Md5.Require(md5, digests.Get(ChecksumAlgorithm.Md5));
        foreach (byte[] sent in new[] { checksum, Decode(_trailingChecksum) }.OfType<byte[]>())
            algorithm!.Require(sent, digests.Get(algorithm));

        byte[]? Decode(string? value) => value is null ? null : algorithm?.Decode(value, algorithm.Header, "InvalidRequest");
    }

    private async Task CopyPlainAsync(ByteSink sink, Digests digests)
    {
        bool isSigned = _form != SignatureV4.UnsignedPayload;
        if (isSigned && (_form.Length != 2 * SHA256.HashSizeInBytes || !_form.All(char.IsAsciiHexDigit)))
            throw S3Exception.InvalidValue(PayloadHeader, _form, AllForms);

        using IncrementalHash? hash = isSigned ? IncrementalHash.CreateHash(HashAlgorithmName.SHA256) : null;
        await CopyBytesAsync(long.MaxValue, sink, digests, hash);
        if (hash?.GetHashAndReset().SequenceEqual(Convert.FromHexString(_form)) == false)
            throw new S3Exception(400, "XAmzContentSHA256Mismatch", $"The body does not have the SHA-256 that {PayloadHeader} names.");
    }

    private async Task CopyChunksAsync(ByteSink sink, Digests digests)
    {
        SignatureChain? chain = _form == UnsignedChunks ? null
            : signatures ?? throw S3Exception.AccessDenied("Signed chunks need a signed request.");
        using IncrementalHash? hash = chain is null ? null : IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        long size;
        do
        {
            string line = await ReadLineAsync() ?? throw Incomplete("The body ends before its last chunk.");
            string[] head = line.Split(";chunk-signature=", 2);
            if (!long.TryParse(head[0], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out size) || size < 0)
                throw Incomplete("A chunk does not start with its size in hex.");
            if (size > Length - digests.Length)
                throw Incomplete($"The body is longer than the announced {Length} bytes.");
            if (await CopyBytesAsync(size, sink, digests, hash) < size || (size > 0 && await ReadLineAsync() != ""))
                throw Incomplete($"A chunk does not have the {size} bytes that it announces.");
            chain?.VerifyChunk(hash!.GetHashAndReset(), head.ElementAtOrDefault(1));
        }
        while (size > 0);

        await ReadTrailerAsync(_form == SignedTrailer ? chain : null);
    }

    /// <summary>Reads the trailer leniently, because clients differ in their use of blank lines and line endings.</summary>
    private async Task ReadTrailerAsync(SignatureChain? chain)
    {
        (string signed, string? signature) = ("", null);
        for (int lines = 0; await ReadLineAsync() is { } line; lines++)
        {
            string[] field = line.Split(':', 2, StringSplitOptions.TrimEntries);
            if (field is ["x-amz-trailer-signature", _] && signature is null)
                signature = field[1];
            else if (field is [string name, string value] && _trailingChecksum is null && IsAnnounced(name))
                (_trailingChecksum, signed) = (value, $"{name.ToLowerInvariant()}:{value}\n");
            else if (line.Length > 0 || lines > MaxTrailerLines)
                throw new S3Exception(400, "MalformedTrailerError", "The body's trailer has a line that x-amz-trailer does not announce.");
        }

        chain?.VerifyTrailer(signed, signature);

        bool IsAnnounced(string name) => name.Equals(Algorithm?.Header, StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>Copies up to <paramref name="count"/> bytes, and returns the number of bytes copied.</summary>
    private async ValueTask<long> CopyBytesAsync(long count, ByteSink sink, Digests digests, IncrementalHash? hash)
    {
        long copied = 0;
        for (bool hasEnded = false; copied < count && !hasEnded;)
        {
            ReadResult read = await ReadAsync();
            ReadOnlySequence<byte> bytes = read.Buffer.Slice(0, Math.Min(count - copied, read.Buffer.Length));
            (copied, hasEnded) = (copied + bytes.Length, read.IsCompleted);
            request.ReceivedBytes += bytes.Length;
            Task digesting = digests.AppendAsync(bytes);
            try
            {
                foreach (ReadOnlyMemory<byte> segment in bytes)
                {
                    hash?.AppendData(segment.Span);
                    await sink(segment);
                }
            }
            finally
            {
                await digesting;
                _reader.AdvanceTo(bytes.End);
            }
        }

        return copied;
    }

    /// <summary>Reads the next line without its terminator. Returns null at the end of the body.</summary>
    private async ValueTask<string?> ReadLineAsync()
    {
        while (true)
        {
            ReadResult read = await ReadAsync();
            ReadOnlySequence<byte> start = read.Buffer.Slice(0, Math.Min(MaxLineBytes, read.Buffer.Length));
            if (start.PositionOf((byte)'\n') is { } end)
            {
                string line = Encoding.Latin1.GetString(start.Slice(0, end));
                _reader.AdvanceTo(start.GetPosition(1, end));
                return line.EndsWith('\r') ? line[..^1] : line;
            }

            long length = start.Length;
            _reader.AdvanceTo(start.Start, start.End);
            if (read.IsCompleted || length == MaxLineBytes)
                return length == 0 ? null : throw Incomplete("A line in the framing of the chunks does not end.");
        }
    }

    private async ValueTask<ReadResult> ReadAsync()
    {
        ValueTask<ReadResult> reading = _reader.ReadAsync(request.Aborted);
        using ITimer? timeout = reading.IsCompleted ? null
            : time.CreateTimer(static reader => ((PipeReader)reader!).CancelPendingRead(), _reader, silence, Timeout.InfiniteTimeSpan);
        ReadResult read = await reading;
        if (!read.IsCanceled)
            return read;

        _reader.AdvanceTo(read.Buffer.End);
        string message = $"No byte of the body arrived for {silence.TotalSeconds:0} seconds.";
        throw new S3Exception(400, "RequestTimeout", message) { Headers = [("Connection", "close")] };
    }

    private static S3Exception Incomplete(string message) => new(400, "IncompleteBody", message);
}
