using Walrus.Core.Identifiers;
using Walrus.Storage.Slivers;

namespace Walrus.Storage.Azure.Slivers.Bundles;

/// <summary>Uploads bundles and adds them to the index. Uploads run concurrently, unless they have an entry in common.</summary>
internal sealed class BundleWriter(BundleContainer container, BundleIndex index)
{
    private readonly List<Upload> _running = [];
    private readonly List<(BundleName Copy, BundleName Original)> _failedCopies = [];
    private volatile uint _started;

    /// <summary>The number of uploads that have started since the store was opened.</summary>
    public uint Started => _started;

    /// <summary>The reason why the last upload failed, or null if it succeeded.</summary>
    public string? Refusal { get; set; }

    /// <summary>
    /// Returns the oldest generation that may contain a bundle that is missing from the index, including pending uploads.
    /// </summary>
    public uint FindOpenGeneration()
    {
        lock (_running)
        {
            return _running.Select(static upload => upload.Name.Generation)
                .Concat(_failedCopies.Select(static failed => failed.Copy.Generation))
                .Append(index.Header.Stamp.Generation)
                .Min();
        }
    }

    /// <summary>
    /// Marks the copies whose upload failed as garbage, once their originals are gone. Such a copy may exist despite the failure. It must
    /// not be deleted earlier, because a process that takes over the store would use the copy instead of the original.
    /// </summary>
    public void DiscardFailedCopies()
    {
        lock (_running)
        {
            foreach ((BundleName copy, BundleName original) in _failedCopies.ToArray())
            {
                BlobRecord record = index.Find(copy.Blob);
                if (record.Find(original) is not null)
                    continue;
                if (record.Find(copy) is null)
                    index.SetGarbage(copy.Path, true);
                _failedCopies.Remove((copy, original));
            }
        }
    }

    /// <summary>Waits for the running uploads. No new uploads start while the index is incomplete.</summary>
    public Task DrainAsync(CancellationToken cancellationToken)
    {
        lock (_running)
            return Task.WhenAll(_running.ConvertAll(static upload => upload.Ended.Task)).WaitAsync(cancellationToken);
    }

    /// <summary>Uploads the parts that are not stored yet as one bundle, and returns their number.</summary>
    public async Task<int> PutAsync(BlobId blob, List<NewPart> parts, CancellationToken cancellationToken)
    {
        Upload upload = await BeginAsync(blob, parts, cancellationToken);
        try
        {
            List<NewPart> lacking = [.. parts.ExceptBy(index.Find(blob).Slots, static part => part.Slot)];
            // Azure charges for an upload once it has started, so finish it even if the caller cancels.
            if (lacking.Count > 0)
                index.Add([await UploadAsync(upload.Name, lacking, CancellationToken.None)]);
            return lacking.Count;
        }
        catch (StoreUnwritableException)
        {
            // The upload may have succeeded despite the error.
            index.SetGarbage(upload.Name.Path, true);
            throw;
        }
        finally
        {
            End(upload);
        }
    }

    /// <summary>Replaces a bundle with one that has only these parts.</summary>
    public async Task ReplaceAsync(BundleName old, List<NewPart> parts, CancellationToken cancellationToken)
    {
        Upload upload = await BeginAsync(old.Blob, parts, cancellationToken);
        try
        {
            index.Replace(old, await UploadAsync(upload.Name, parts, cancellationToken));
        }
        catch
        {
            lock (_running)
                _failedCopies.Add((upload.Name, old));
            throw;
        }
        finally
        {
            End(upload);
        }
    }

    private async Task<Bundle> UploadAsync(BundleName name, List<NewPart> parts, CancellationToken cancellationToken)
    {
        try
        {
            Bundle bundle = await container.UploadAsync(name, parts, cancellationToken);
            Refusal = null;
            return bundle;
        }
        catch (Exception ex) when (AzureErrors.IsFailure(ex) && !cancellationToken.IsCancellationRequested)
        {
            throw new StoreUnwritableException(container.Location, Refusal = container.Describe(ex), ex);
        }
    }

    private async Task<Upload> BeginAsync(BlobId blob, List<NewPart> parts, CancellationToken cancellationToken)
    {
        HashSet<uint> slots = [.. parts.Select(static part => part.Slot)];
        while (true)
        {
            Upload? rival;
            lock (_running)
            {
                if (index.Obstacle is { } obstacle)
                    throw new StoreUnwritableException(container.Location, obstacle);
                rival = _running.Find(other => other.Name.Blob == blob && other.Slots.Overlaps(slots));
                if (rival is null)
                {
                    StoreStamp stamp = index.Header.Stamp;
                    _running.Add(new Upload(new BundleName(stamp.Store, stamp.Generation, ++_started, blob), slots));
                    return _running[^1];
                }
            }

            await rival.Ended.Task.WaitAsync(cancellationToken);
        }
    }

    private void End(Upload upload)
    {
        lock (_running)
            _running.Remove(upload);
        upload.Ended.SetResult();
    }

    private sealed record Upload(BundleName Name, HashSet<uint> Slots)
    {
        public TaskCompletionSource Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
