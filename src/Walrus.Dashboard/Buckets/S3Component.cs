using Microsoft.AspNetCore.Components;
using Microsoft.JSInterop;
using Walrus.Client.Http;
using Walrus.Client.S3;
using Walrus.Dashboard.Http;
using Walrus.Dashboard.Views;

namespace Walrus.Dashboard.Buckets;

/// <summary>
/// The base class for components of the Buckets page. It calls S3 with the viewer's key and stores the last error for display.
/// </summary>
public abstract class S3Component : ComponentBase, IDisposable
{
    private readonly CancellationTokenSource _leaving = new();
    private int _running;

    /// <summary>The current state of the network, which is updated every second.</summary>
    [CascadingParameter]
    public NetworkView View { get; set; } = null!;

    [Inject]
    private protected S3Session Session { get; set; } = null!;

    private protected string? Error { get; set; }

    private protected bool IsBusy => _running > 0;

    private protected CancellationToken Leaving => _leaving.Token;

    /// <summary>A number that changes every ten seconds, for components that poll S3.</summary>
    private protected static long Round => TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() / 10;

    [Inject]
    private IJSRuntime Script { get; set; } = null!;

    /// <inheritdoc/>
    public void Dispose()
    {
        _leaving.Cancel();
        GC.SuppressFinalize(this);
    }

    private protected async Task RunAsync(Func<CancellationToken, Task> work)
    {
        _running++;
        try
        {
            await work(_leaving.Token);
            Error = null;
        }
        catch (S3ClientException exception)
        {
            Error = ConnectionFailure.WithAdvice(exception.Message, exception);
        }
        catch (OperationCanceledException) when (_leaving.IsCancellationRequested)
        {
            // Ignore the failure, because the viewer has left the page.
        }
        finally
        {
            _running--;
        }
    }

    /// <summary>Calls a function of buckets.js.</summary>
    private protected Task CallScriptAsync(string function, params object?[] arguments) =>
        CallModuleAsync("buckets.js", function, arguments);

    private protected async Task CallModuleAsync(string file, string function, params object?[] arguments)
    {
        try
        {
            await using IJSObjectReference module =
                await Script.InvokeAsync<IJSObjectReference>("import", $"./{EmbeddedFiles.UrlOf(file)}");
            if (!_leaving.IsCancellationRequested)
                await module.InvokeVoidAsync(function, arguments);
        }
        catch (Exception ex) when (ex is JSDisconnectedException or ObjectDisposedException)
        {
            // Ignore the failure, because the viewer has left the page.
        }
    }
}

/// <summary>The base class for components of a single bucket's page.</summary>
public abstract class BucketComponent : S3Component
{
    [CascadingParameter]
    private protected BucketClient Bucket { get; set; } = null!;

    /// <summary>The bucket's details, or null if the bucket belongs to another user.</summary>
    private protected S3BucketBody? Details => Array.Find(Session.Status.Buckets, bucket => bucket.Name == Bucket.Name);

    private protected bool MayWrite => Details is not null && !Session.Status.Key.ReadOnly;

    /// <summary>Whether the bucket has versions that the viewer can delete, which undo may forbid.</summary>
    private protected bool MayDeleteVersions => Bucket.Versioning is not null && Details?.Undo is not { RefusesDeletions: true };

    private protected bool MayConfigure => MayWrite && Session.Status.Key.Bucket is null;

    private protected static string FolderOf(string key) => key[..(key.LastIndexOf('/') + 1)];

    private protected string LinkToFolder(string prefix) =>
        $"buckets/{Uri.EscapeDataString(Bucket.Name)}?prefix={Uri.EscapeDataString(prefix)}";

    private protected string LinkToFile(string key, string? version = null) =>
        $"buckets/{Uri.EscapeDataString(Bucket.Name)}?file={Uri.EscapeDataString(key)}"
        + (version is null ? "" : $"&version={Uri.EscapeDataString(version)}");

    /// <summary>Returns a presigned link to read an object. <paramref name="type"/> overrides the stored content type.</summary>
    private protected string LinkToContent(string key, string? version, TimeSpan lifetime, string? disposition = null, string? type = null)
    {
        (string Name, string? Value)[] query =
            [("versionId", version), ("response-content-disposition", disposition), ("response-content-type", type)];
        return Session.Presign(
            HttpMethod.Get, Bucket.Name, key, lifetime, query.Where(static pair => pair.Value is not null).ToDictionary()!);
    }
}
