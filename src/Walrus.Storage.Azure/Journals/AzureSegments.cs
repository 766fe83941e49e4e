using System.Collections.Concurrent;
using Azure;
using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Models;
using Azure.Storage.Blobs.Specialized;
using Walrus.Storage.Journals;

namespace Walrus.Storage.Azure.Journals;

/// <summary>Lists, creates and conditionally appends to the blobs that hold a journal's segments.</summary>
internal sealed class AzureSegments(BlobContainerClient container, string prefix)
{
    // Segment headers are immutable, so they can be cached.
    private readonly ConcurrentDictionary<long, AzureSegmentHead> _heads = new();
    private long _lastKnown;

    /// <summary>The container's URL, for messages.</summary>
    public Uri Where => container.Uri;

    /// <summary>The highest segment number whose header this instance has read or written, or 0 if there is none.</summary>
    public long LastKnown => Interlocked.Read(ref _lastKnown);

    /// <summary>A segment's blob.</summary>
    public AppendBlobClient Blob(long number) => container.GetAppendBlobClient(AzureSegmentHead.BlobName(prefix, number));

    /// <summary>Creates the container if it does not exist.</summary>
    public Task CreateContainerAsync(CancellationToken cancellationToken) =>
        AzureErrors.QueryAsync(Where, () => container.CreateIfNotExistsAsync(cancellationToken: cancellationToken), cancellationToken);

    /// <summary>Lists the segment numbers in ascending order. The list is empty if the container does not exist.</summary>
    /// <exception cref="JournalCorruptedException">There is a gap in the segment numbers.</exception>
    public async Task<List<long>> ListAsync(CancellationToken cancellationToken)
    {
        List<long> numbers = await AzureErrors.QueryAsync(Where, () => ListBlobsAsync(cancellationToken), cancellationToken);
        for (int i = 0; i < numbers.Count; i++)
        {
            if (numbers[i] != i + 1)
                throw Corrupted(i + 1, 0, "the segment is missing, but later ones are there");
        }
        return numbers;
    }

    /// <summary>Returns the last segment that has a header, or null if there is none. A later segment may exist but be empty.</summary>
    public async Task<(long Number, AzureSegmentHead Head)?> FindLastStartedAsync(CancellationToken cancellationToken)
    {
        List<long> numbers = await ListAsync(cancellationToken);
        for (int i = numbers.Count - 1; i >= 0; i--)
        {
            if (await FindHeadAsync(numbers[i], cancellationToken) is { } head)
                return (numbers[i], head);
            if (i < numbers.Count - 1)
                throw Corrupted(numbers[i], 0, "the segment is empty, but later ones are there");
        }
        return null;
    }

    /// <summary>Returns a segment's header, or null if the segment does not exist or is empty.</summary>
    public async Task<AzureSegmentHead?> FindHeadAsync(long number, CancellationToken cancellationToken)
    {
        if (_heads.TryGetValue(number, out AzureSegmentHead? known))
            return known;
        try
        {
            byte[] bytes = new byte[AzureSegmentHead.Length];
            using var file = new AzureJournalFile(Blob(number));
            int read = await file.ReadAsync(0, bytes, cancellationToken);
            if (AzureSegmentHead.Read(bytes.AsSpan(0, read), Blob(number).Name) is { } head)
                return Know(number, head);
            return read == 0 ? null : throw Corrupted(number, 0, "the segment's header is incomplete or damaged");
        }
        catch (IOException ex) when (ex.InnerException is RequestFailedException { Status: 404 })
        {
            return null;
        }
    }

    /// <summary>Creates a segment and writes its header, unless another writer has done so.</summary>
    /// <returns>False if another writer has already created the segment.</returns>
    public async Task<bool> CreateAsync(long number, AzureSegmentHead head)
    {
        AppendBlobClient blob = Blob(number);
        try
        {
            await blob.CreateAsync(new AppendBlobCreateOptions { Conditions = new AppendBlobRequestConditions { IfNoneMatch = ETag.All } });
        }
        catch (RequestFailedException ex) when (AzureErrors.IsConditionNotMet(ex))
        {
            // The blob exists but may still be empty. The first writer to append a header wins.
        }
        if (!await AppendAsync(number, 0, head.ToBytes(), CancellationToken.None))
            return false;
        Know(number, head);
        return true;
    }

    /// <summary>Appends one block if the blob has the expected length.</summary>
    /// <returns>False if another writer has appended first, in which case the block was not written.</returns>
    /// <exception cref="RequestFailedException">It is unknown whether the block was written.</exception>
    public async Task<bool> AppendAsync(long number, long offset, ReadOnlyMemory<byte> block, CancellationToken cancellationToken)
    {
        AppendBlobClient blob = Blob(number);
        try
        {
            using Stream stream = BinaryData.FromBytes(block).ToStream();
            var conditions = new AppendBlobRequestConditions { IfAppendPositionEqual = offset };
            await blob.AppendBlockAsync(stream, new AppendBlobAppendBlockOptions { Conditions = conditions }, cancellationToken);
            return true;
        }
        catch (RequestFailedException ex) when (ex.Status == 412)
        {
            // The client's retry may have conflicted with its own first attempt, whose response was lost. Compare the bytes to find out.
            byte[] there = new byte[block.Length];
            using var file = new AzureJournalFile(blob);
            int read = await file.ReadAsync(offset, there, cancellationToken);
            return read == there.Length && block.Span.SequenceEqual(there);
        }
    }

    /// <summary>Seals a segment at its current end, so that no writer can append at a position that it saw earlier.</summary>
    public async Task SealAsync(long number, CancellationToken cancellationToken)
    {
        try
        {
            AppendBlobClient blob = Blob(number);
            for (bool sealedNow = false; !sealedNow;)
            {
                long length = (await blob.GetPropertiesAsync(cancellationToken: cancellationToken)).Value.ContentLength;
                sealedNow = await AppendAsync(number, length, AzureSegmentHead.Seal, cancellationToken);
            }
        }
        catch (RequestFailedException ex) when (ex.ErrorCode == "BlockCountExceedsLimit")
        {
            // The blob is full, so it cannot be appended to anyway.
        }
    }

    /// <summary>Returns the number of blocks in a segment.</summary>
    public async Task<int> CountBlocksAsync(long number, CancellationToken cancellationToken) =>
        (await AzureErrors.QueryAsync(
            Where, () => Blob(number).GetPropertiesAsync(cancellationToken: cancellationToken), cancellationToken))
            .Value.BlobCommittedBlockCount;

    /// <summary>Creates the exception for damage in a segment.</summary>
    public JournalCorruptedException Corrupted(long number, long offset, string what) => new(Blob(number).Name, offset, what);

    private AzureSegmentHead Know(long number, AzureSegmentHead head)
    {
        _heads[number] = head;
        for (long last = LastKnown; number > last; last = LastKnown)
            Interlocked.CompareExchange(ref _lastKnown, number, last);
        return head;
    }

    private async Task<List<long>> ListBlobsAsync(CancellationToken cancellationToken)
    {
        List<long> numbers = [];
        try
        {
            await foreach (BlobItem blob in container.GetBlobsAsync(BlobTraits.None, BlobStates.None, prefix, cancellationToken))
            {
                if (AzureSegmentHead.TryParseName(prefix, blob.Name, out long number))
                    numbers.Add(number);
            }
        }
        catch (RequestFailedException ex) when (ex.ErrorCode == BlobErrorCode.ContainerNotFound)
        {
            return [];
        }
        return numbers;
    }
}
