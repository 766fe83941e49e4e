using Microsoft.AspNetCore.Components;
using Walrus.Client.S3;
using Walrus.Dashboard.Views;

namespace Walrus.Dashboard.Buckets;

/// <summary>A part of the page Buckets. It calls S3 with the viewer's key and keeps the last error for display.</summary>
public abstract class S3Component : ComponentBase, IDisposable
{
    private readonly CancellationTokenSource _leaving = new();
    private int _running;

    /// <summary>The network as it is now. It changes every second.</summary>
    [CascadingParameter]
    public NetworkView View { get; set; } = null!;

    [Inject]
    private protected S3Session Session { get; set; } = null!;

    private protected string? Error { get; set; }

    private protected bool IsBusy => _running > 0;

    /// <summary>A number that changes every ten seconds, for parts that ask S3 again.</summary>
    private protected static long Round => TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() / 10;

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
        catch (S3ClientException failure)
        {
            Error = failure.Message;
        }
        catch (OperationCanceledException) when (_leaving.IsCancellationRequested)
        {
            // The viewer has left.
        }
        finally
        {
            _running--;
        }
    }
}
