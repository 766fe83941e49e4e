using System.Security.Cryptography;
using System.Text;
using Walrus.Client.Http;
using Walrus.Client.S3;
using Walrus.Client.Text;

namespace Walrus.Hosting.Backups.Runs;

/// <summary>
/// The hold that keeps S3 from deleting the blobs of a run. It is short and renewed in the background, so it ends soon after a kill. A
/// server has one for each target, which also keeps a pruning from running beside a backup.
/// </summary>
internal sealed class HeldRun : IAsyncDisposable
{
    private static readonly TimeSpan Duration = TimeSpan.FromMinutes(10), Period = TimeSpan.FromSeconds(30);

    private readonly S3Client _server;
    private readonly ProgressLog _progress;
    private readonly CancellationTokenSource _stop = new(), _lost = new();
    private readonly Task _renewing;
    private volatile S3ClientException? _failure;

    private HeldRun(S3Client server, S3RunBody body, TimeProvider time, ProgressLog progress)
    {
        (_server, Body, _progress) = (server, body, progress);
        _renewing = KeepAsync(time);
    }

    public S3RunBody Body { get; }

    /// <inheritdoc cref="S3Client.BeginRunAsync" path="/param"/>
    public static async Task<HeldRun> BeginAsync(
        S3Client server, string target, bool takesOver, TimeProvider time, ProgressLog progress, CancellationToken cancellationToken)
    {
        try
        {
            string hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(target)));
            return new HeldRun(server, await server.BeginRunAsync(hash, Duration, takesOver, cancellationToken), time, progress);
        }
        catch (S3ClientException exception)
        {
            string cause = ConnectionFailure.IsRefused(exception) ? "This needs the server to be running."
                : exception.Code == "MethodNotAllowed" ? "The running server is too old for this. Upgrade every process."
                : ConnectionFailure.WithAdvice(exception.Message, exception);
            throw new BackupException(cause, exception);
        }
    }

    /// <summary>Does some work, and interrupts it if the hold is lost.</summary>
    public async Task<T> GuardAsync<T>(Func<CancellationToken, Task<T>> work, CancellationToken cancellationToken)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(_lost.Token, cancellationToken);
        try
        {
            return await work(either.Token);
        }
        catch (OperationCanceledException) when (_lost.IsCancellationRequested)
        {
            throw Explain(_failure!);
        }
        catch (S3ClientException exception)
        {
            throw Explain(exception);
        }
    }

    /// <inheritdoc cref="S3Client.RenewRunAsync"/>
    public Task RenewAsync(long? lastRow, CancellationToken cancellationToken) =>
        _server.RenewRunAsync(Body.Id, lastRow, cancellationToken);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _renewing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
        _lost.Dispose();
        try
        {
            await _server.EndRunAsync(Body.Id, CancellationToken.None);
        }
        catch (S3ClientException exception)
        {
            _progress.Warn($"S3 may free no space for {HumanText.Duration(Duration)}, until the hold ends. {exception.Message.Visible()}");
        }
    }

    private static BackupException Explain(S3ClientException failure) =>
        new($"The run has stopped, and the next one will continue it. {failure.Message}", failure);

    /// <summary>Renews the hold until the run ends. A server that restarts meanwhile still has it.</summary>
    private async Task KeepAsync(TimeProvider time)
    {
        using PeriodicTimer timer = new(Period, time);
        for (long renewed = time.GetTimestamp(); await timer.WaitForNextTickAsync(_stop.Token);)
        {
            try
            {
                await RenewAsync(lastRow: null, _stop.Token);
                renewed = time.GetTimestamp();
            }
            catch (S3ClientException exception)
            {
                _failure = exception;
                if (exception.Code != S3RunBody.NoSuchRun && time.GetElapsedTime(renewed) < Duration)
                    continue;
                await _lost.CancelAsync();
                return;
            }
        }
    }
}
