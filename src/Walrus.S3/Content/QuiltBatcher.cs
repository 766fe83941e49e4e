using Microsoft.Extensions.Hosting;
using Walrus.Core.Encoding;
using Walrus.S3.Model;

namespace Walrus.S3.Content;

/// <summary>
/// Stores files of one bucket that arrive together as one quilt. No file waits for company: while the processors are busy with earlier
/// stores, the next batch gathers by itself.
/// </summary>
internal sealed class QuiltBatcher(BlobNetwork network, IHostApplicationLifetime lifetime)
{
    private readonly Lock _lock = new();
    private readonly List<WaitingFile> _waiting = [];
    private int _workers;

    private sealed record WaitingFile(long Bucket, IBlobSource Bytes, TaskCompletionSource<Placement> Stored);

    /// <summary>Cannot be cancelled, because the batch reads the bytes until it is done.</summary>
    public Task<Placement> StoreAsync(long bucket, IBlobSource bytes)
    {
        WaitingFile file = new(bucket, bytes, new(TaskCreationOptions.RunContinuationsAsynchronously));
        lock (_lock)
        {
            _waiting.Add(file);
            if (_workers < Math.Clamp(Environment.ProcessorCount, 2, 4))
            {
                _workers++;
                _ = Task.Run(WorkAsync);
            }
        }

        return file.Stored.Task;
    }

    private async Task WorkAsync()
    {
        while (TakeBatch() is { } batch)
        {
            try
            {
                Placement[] placements = await network.StoreAsync(
                    [.. batch.Select(static file => file.Bytes)], lifetime.ApplicationStopped);
                foreach ((WaitingFile file, Placement placement) in batch.Zip(placements))
                    file.Stored.SetResult(placement);
            }
            catch (Exception failure)
            {
                batch.ForEach(file => file.Stored.SetException(failure));
            }
        }
    }

    private List<WaitingFile>? TakeBatch()
    {
        lock (_lock)
        {
            IEnumerable<WaitingFile> sameBucket = _waiting.Where(file => file.Bucket == _waiting[0].Bucket);
            List<WaitingFile>? batch = network.GroupIntoQuilts(sameBucket, static file => file.Bytes.Length).FirstOrDefault();
            if (batch is null)
                _workers--;
            else
                _waiting.RemoveAll(batch.Contains);
            return batch;
        }
    }
}
