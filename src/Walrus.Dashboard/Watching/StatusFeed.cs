using Walrus.Ledger.Errors;
using Walrus.Runtime.Operations.Health;

namespace Walrus.Dashboard.Watching;

/// <summary>
/// Caches the cluster's status for all viewers. It refreshes in the background, so an unresponsive process does not delay pages.
/// </summary>
internal sealed class StatusFeed(NetworkSurvey survey, TimeProvider time)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan FirstWait = TimeSpan.FromMilliseconds(500);

    private Task<SurveyResult?>? _running;
    private SurveyResult? _last;
    private long? _started;

    /// <summary>
    /// Returns the latest status, or null if there is none yet. The status includes problem details and folder paths, which must be hidden
    /// from some viewers.
    /// </summary>
    public async Task<SurveyResult?> ReadAsync()
    {
        if (_running is null && (_started is not { } started || time.GetElapsedTime(started) >= Period))
        {
            (_running, _started) = (SurveyAsync(), time.GetTimestamp());
            if (_last is null)
                await ((Task)_running).WaitAsync(FirstWait, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (_running is { IsCompleted: true } finished)
        {
            (_running, _last) = (null, null);
            _last = await finished;
        }

        return _last;
    }

    /// <summary>Makes the next viewer start with a fresh status.</summary>
    public void Reset() => (_running, _last, _started) = (null, null, null);

    private async Task<SurveyResult?> SurveyAsync()
    {
        try
        {
            return await survey.MeasureAsync(CancellationToken.None);
        }
        catch (LedgerException)
        {
            // No node has any stake. The overview page reports this condition.
            return null;
        }
    }
}
