using Microsoft.JSInterop;
using Walrus.Client.S3;

namespace Walrus.Dashboard.Buckets.Files;

/// <summary>The file that the browser is sending, and the number of those that wait behind it.</summary>
internal sealed record UploadProgress(string Key, ulong Sent, ulong Size, int Queued);

/// <summary>The state of the browser's queue after its last file. The lists hold only the first few items.</summary>
/// <param name="Existing">The number of files that were held back, because their names exist.</param>
/// <param name="KeepsVersions">Whether all of those would stay as old versions if they were replaced.</param>
internal sealed record UploadResult(int Stored, int Failed, string[] Failures, int Existing, string[] ExistingKeys, bool KeepsVersions);

/// <summary>
/// The uploads of one tab to S3. The browser holds the queue and sends the files (files.js), and this class signs their links. It belongs
/// to no page, so the uploads go on wherever the viewer navigates.
/// </summary>
internal sealed class Uploads(S3Session session) : IDisposable
{
    private static readonly TimeSpan LinkLifetime = TimeSpan.FromMinutes(15);

    public event Action? Changed;

    public DotNetObjectReference<Uploads> Reference => field ??= DotNetObjectReference.Create(this);

    public UploadProgress? Sending { get; private set; }

    public UploadResult? Result { get; private set; }

    /// <summary>A number that changes whenever the queue has run empty.</summary>
    public long Revision { get; private set; }

    /// <summary>
    /// Returns a link through which this page can upload one file, regardless of the bucket's CORS rules. It is null if the name exists
    /// and may not be replaced, and empty if the viewer has signed out.
    /// </summary>
    [JSInvokable]
    public async Task<string?> SignAsync(string bucket, string key, bool replaces) => !replaces && await IsKnownToExistAsync(bucket, key)
        ? null
        : session.Presign(HttpMethod.Put, bucket, key, LinkLifetime, new() { [S3Extensions.OriginParameter] = session.Origin });

    [JSInvokable]
    public void Progress(UploadProgress progress)
    {
        Sending = progress;
        Changed?.Invoke();
    }

    [JSInvokable]
    public void End(UploadResult result)
    {
        (Sending, Result) = (null, result);
        Revision++;
        Changed?.Invoke();
    }

    public void Dispose() => Reference.Dispose();

    /// <summary>This only saves the transfer. The upload itself carries a condition, which S3 checks when it stores the file.</summary>
    private async Task<bool> IsKnownToExistAsync(string bucket, string key)
    {
        try
        {
            await session.Client.CallAsync(new(HttpMethod.Head, bucket, key), CancellationToken.None);
            return true;
        }
        catch (S3ClientException)
        {
            // The name is free, or the key may not read. The upload reports any other failure.
            return false;
        }
    }
}
