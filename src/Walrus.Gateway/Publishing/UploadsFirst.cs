namespace Walrus.Gateway.Publishing;

/// <summary>
/// Says whether a publisher may upload blobs before it pays for them. Columns whose registration fails stay on the nodes for two epochs.
/// After one such failure, stores therefore pay first until the ledger accepts a payment again, so that refusals cannot fill the disks.
/// </summary>
internal sealed class UploadsFirst
{
    private volatile bool _isSuspended;

    public bool IsAllowed => !_isSuspended;

    /// <summary>Runs a registration, and remembers whether it has failed.</summary>
    public async Task<T> WatchAsync<T>(Task<T> registration)
    {
        await ((Task)registration).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _isSuspended = !registration.IsCompletedSuccessfully;
        return await registration;
    }
}
