using Microsoft.AspNetCore.Http;
using Walrus.Client.Collections;
using Walrus.Client.Reading;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Gateway.Aggregating;
using Walrus.Gateway.Http;
using Walrus.Gateway.Payments;

namespace Walrus.Gateway.Collections;

/// <summary>Sends a file of a collection, or one range of it.</summary>
internal sealed class FileSender(Aggregator aggregator, BlobPieces pieces, ReadPayments payments)
{
    // Larger reads bypass the cache, because they would evict the small files.
    public const int MaxCachedBytes = 1 << 20;

    // These values limit how many separate blob ranges (runs) one request may read, because each run fetches at least one whole sliver.
    private const int FreeRuns = 16, MinBytesPerRun = 256 << 10;

    /// <summary>Sends a file. Range and conditional headers apply only if the status is 200.</summary>
    /// <param name="status">The status code for a complete response.</param>
    /// <param name="describe">Sets the content type and caching headers. It is called once the response is ready to start.</param>
    /// <param name="pass">The concurrency permit, which is released before the body is sent.</param>
    public async Task SendAsync(HttpContext http, ManifestFile file, int status, Action describe, IDisposable pass)
    {
        string tag = file.Hash.ToString();
        ByteRange? part = null;
        if (status == StatusCodes.Status200OK && !RangeHeader.TryRead(http.Request, tag, file.Size, out part))
        {
            await RangeHeader.RefuseAsync(http, file.Size);
            return;
        }

        long length = part?.Length ?? file.Size;
        List<(BlobId Blob, ByteRange Range)> runs = RunsOf(file, part ?? new ByteRange(0, length));
        ManifestRoot.Require(runs.Count <= FreeRuns + length / MinBytesPerRun, $"'{file.Path}' is split into too many parts");
        foreach (BlobId blob in runs.Select(static run => run.Blob).Distinct())
            await aggregator.RequireCertifiedAsync(blob, http.RequestAborted);

        int? ended = status == StatusCodes.Status200OK ? Preconditions.Evaluate(http.Request, tag) : null;
        if (ended is StatusCodes.Status412PreconditionFailed)
            throw new RefusalException(ended.Value, $"If-Match does not match the ETag {tag}");
        if (ended is not null || HttpMethods.IsHead(http.Request.Method) || length == 0)
            Announce();
        else
            await CopyAsync(http, runs, length, Announce, pass);

        void Announce()
        {
            http.Response.StatusCode = ended ?? status;
            http.Response.Headers.ETag = $"\"{tag}\"";
            http.Response.Headers.AcceptRanges = "bytes";
            describe();
            if (ended is not null)
                return;
            RangeHeader.Announce(http.Response, part, file.Size);
            http.Response.ContentLength = length;
        }
    }

    /// <summary>Returns the blob ranges that contain a range of a file. Adjacent chunks are merged.</summary>
    private static List<(BlobId Blob, ByteRange Range)> RunsOf(ManifestFile file, ByteRange wanted)
    {
        List<(BlobId Blob, ByteRange Range)> runs = [];
        long position = 0;
        foreach (Chunk chunk in file.Chunks)
        {
            long skipped = Math.Max(wanted.Offset - position, 0);
            ByteRange range = new(chunk.Offset + skipped, Math.Min(wanted.End - position, chunk.Length) - skipped);
            position += chunk.Length;
            if (range.Length <= 0)
                continue;
            if (runs is [.., var last] && last.Blob == chunk.Blob && last.Range.End == range.Offset)
                runs[^1] = (chunk.Blob, new ByteRange(last.Range.Offset, last.Range.Length + range.Length));
            else
                runs.Add((chunk.Blob, range));
        }

        return runs;
    }

    private async Task CopyAsync(
        HttpContext http, List<(BlobId Blob, ByteRange Range)> runs, long length, Action announce, IDisposable pass)
    {
        CancellationToken aborted = http.RequestAborted;
        using PaidRead paid = await payments.AdmitAsync(http.Request, length, aborted);
        bool hasBegun = false;
        foreach ((BlobId blob, ByteRange range) in runs)
        {
            // Nodes are paid for the bytes that they serve, so paid reads bypass the cache.
            if (range.Length <= MaxCachedBytes && paid == PaidRead.Free)
            {
                await foreach (ReadOnlyMemory<byte> slice in pieces.ReadSlicesAsync(blob, range, aborted))
                {
                    Begin();
                    await http.Response.BodyWriter.WriteAsync(slice, aborted);
                }

                aborted.ThrowIfCancellationRequested();
                continue;
            }

            await using BlobRead read = paid.Count(
                await aggregator.OpenAsync(await pieces.FindAsync(blob, range, aborted), range, ConsistencyCheck.Default, aborted));
            Begin();
            await read.CopyToAsync(http.Response.BodyWriter, aborted);
        }

        void Begin()
        {
            if (hasBegun)
                return;
            hasBegun = true;
            announce();
            pass.Dispose();
        }
    }
}
