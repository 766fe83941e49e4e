using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Walrus.Client.Buffers;
using Walrus.Core.Buffers;

namespace Walrus.Node.Http;

/// <summary>
/// Reads request bodies into pooled buffers, with a limit per body and a shared memory budget. A body that arrives in a single segment is
/// used without copying. The reserved memory is released together with the body.
/// </summary>
internal sealed class RequestBodies(MemoryBudget budget, TimeSpan budgetWait)
{
    private const int FirstBuffer = 64 * 1024;

    /// <summary>
    /// Reads the whole body and passes it to <paramref name="use"/>. The memory is valid only until that callback completes.
    /// </summary>
    public async Task<T> UseAsync<T>(HttpContext context, int limit, Func<ReadOnlyMemory<byte>, ValueTask<T>> use)
    {
        Admit(context, limit);
        int? declared = (int?)context.Request.ContentLength;
        using MemoryLease lease = await TakeMemoryAsync(declared ?? limit, context.RequestAborted);
        PipeReader reader = context.Request.BodyReader;
        ReadResult first = await reader.ReadAsync(context.RequestAborted);
        // An in-process client may have passed the whole body as a single buffer.
        if (first.Buffer.IsSingleSegment && first.Buffer.Length == declared && declared <= limit)
            return await UseInPlaceAsync(reader, first.Buffer, use);
        if (declared is > FirstBuffer and int length)
            return await CopyLargeAndUseAsync(context, first, length, use);
        return await CopyAndUseAsync(context, first, PooledBytes.Rent(declared ?? Math.Min(FirstBuffer, limit)), limit, use);
    }

    /// <summary>
    /// Reads a body that consists of parts, each after its length as a little-endian 32-bit number. Each part is passed to
    /// <paramref name="use"/> while it is still in the processor's cache, and only one is in memory at a time.
    /// </summary>
    public async Task UseEachAsync<T>(HttpContext context, int limit, int partLimit, Func<ReadOnlyMemory<byte>, ValueTask<T>> use)
    {
        Admit(context, limit);
        Stream body = context.Request.Body;
        byte[] prefix = new byte[sizeof(int)];
        while (await body.ReadAsync(prefix.AsMemory(0, 1), context.RequestAborted) > 0)
        {
            await FillAsync(prefix.AsMemory(1));
            int length = BinaryPrimitives.ReadInt32LittleEndian(prefix);
            if (length <= 0 || length > partLimit)
                throw RefusalException.Malformed($"a part of the body must have 1 to {partLimit} bytes, not {length}");
            using MemoryLease lease = await TakeMemoryAsync(length, context.RequestAborted);
            using NativeMemoryBlock part = NativePool.Rent(length);
            await FillAsync(part.Slice(0, length));
            await use(part.Slice(0, length));
        }

        async ValueTask FillAsync(Memory<byte> buffer)
        {
            if (await body.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, context.RequestAborted) < buffer.Length)
                throw RefusalException.Malformed("the body ends within a part");
        }
    }

    private static async Task<T> UseInPlaceAsync<T>(
        PipeReader reader, ReadOnlySequence<byte> body, Func<ReadOnlyMemory<byte>, ValueTask<T>> use)
    {
        try
        {
            return await use(body.First);
        }
        finally
        {
            reader.AdvanceTo(body.End);
        }
    }

    /// <summary>
    /// Copies a large body into the native buffer pool, which has a process-wide limit. The array pool is avoided because it would retain
    /// dozens of buffers of every size.
    /// </summary>
    private static async Task<T> CopyLargeAndUseAsync<T>(
        HttpContext context, ReadResult first, int declared, Func<ReadOnlyMemory<byte>, ValueTask<T>> use)
    {
        PipeReader reader = context.Request.BodyReader;
        using NativeMemoryBlock buffer = NativePool.Rent(declared);
        int length = 0;
        for (ReadResult read = first; ; read = await reader.ReadAsync(context.RequestAborted))
        {
            if (length + read.Buffer.Length > declared)
                throw TooLarge(declared);
            read.Buffer.CopyTo(buffer.Span(length, declared - length));
            length += (int)read.Buffer.Length;
            reader.AdvanceTo(read.Buffer.End);
            if (read.IsCompleted)
                return await use(buffer.Slice(0, length));
        }
    }

    private static async Task<T> CopyAndUseAsync<T>(
        HttpContext context, ReadResult first, PooledBytes buffer, int limit, Func<ReadOnlyMemory<byte>, ValueTask<T>> use)
    {
        PipeReader reader = context.Request.BodyReader;
        try
        {
            int length = 0;
            for (ReadResult read = first; ; read = await reader.ReadAsync(context.RequestAborted))
            {
                buffer = Append(buffer, length, read.Buffer, limit);
                length += (int)read.Buffer.Length;
                reader.AdvanceTo(read.Buffer.End);
                if (read.IsCompleted)
                    return await use(buffer.Memory[..length]);
            }
        }
        finally
        {
            buffer.Dispose();
        }
    }

    private static void Admit(HttpContext context, int limit)
    {
        // An excessive Content-Length is rejected before the client is told to send the body.
        if (context.Request.ContentLength > limit)
            throw TooLarge(limit);
        if (context.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } feature)
            feature.MaxRequestBodySize = limit;
    }

    private async ValueTask<MemoryLease> TakeMemoryAsync(int bytes, CancellationToken cancellationToken)
    {
        try
        {
            // A body that exceeds the whole budget is received alone.
            return await budget.TakeAsync(Math.Min(bytes, budget.TotalBytes), budgetWait, cancellationToken);
        }
        catch (MemoryBudgetException)
        {
            throw new RefusalException(
                StatusCodes.Status429TooManyRequests, "the storage node is receiving too many requests; please try again later");
        }
    }

    /// <summary>Appends the bytes to the buffer's contents. Returns the buffer, or a larger replacement if it was too small.</summary>
    private static PooledBytes Append(PooledBytes buffer, int length, ReadOnlySequence<byte> bytes, int limit)
    {
        long total = length + bytes.Length;
        if (total > limit)
            throw TooLarge(limit);
        if (total > buffer.Memory.Length)
        {
            PooledBytes larger = PooledBytes.Rent((int)Math.Min(Math.Max(2L * buffer.Memory.Length, total), limit));
            buffer.Memory[..length].CopyTo(larger.Memory);
            buffer.Dispose();
            buffer = larger;
        }
        bytes.CopyTo(buffer.Memory.Span[length..]);
        return buffer;
    }

    private static RefusalException TooLarge(int limit) =>
        new(StatusCodes.Status413PayloadTooLarge, $"the request body exceeds the limit of {limit} bytes");
}
