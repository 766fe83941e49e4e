using System.Numerics;
using Walrus.Evm;
using Walrus.Evm.Chains;
using Walrus.Evm.Contracts;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication;

namespace Walrus.Gateway.Keeper.Indexing;

/// <summary>
/// Monitors the head of the chain. Maintaining the light client needs only the head, and no events, finality or historical state.
/// </summary>
internal sealed class ChainMonitor(Chain chain, KeeperSettings settings, LedgerFounding founding, NetworkClock clock) : IDisposable
{
    private readonly SemaphoreSlim _lock = new(1, 1);
    private volatile Reading? _last;
    private volatile Deployment? _verified;

    private sealed record Reading(ChainView View, long Timestamp, TimeSpan ClockOffset);

    /// <summary>
    /// The chain state from the last successful poll. Its timestamp advances with the clock until the next poll is long overdue.
    /// </summary>
    public ChainView? View
    {
        get
        {
            if (_last is not { } last)
                return null;
            double seconds = Math.Min(clock.GetElapsedTime(last.Timestamp).TotalSeconds, 2 * MaxAge.TotalSeconds);
            return last.View with { Time = last.View.Time + (ulong)seconds };
        }
    }

    /// <summary>The error from the last poll, or null if it succeeded.</summary>
    public ChainException? Failure { get; private set; }

    /// <summary>Whether the chain should be read again even if the keeper is idle.</summary>
    public bool IsDue =>
        Failure is not null || _last is not { } last || last.ClockOffset != clock.Offset || clock.GetElapsedTime(last.Timestamp) >= MaxAge;

    private TimeSpan MaxAge => 2 * settings.IdlePause;

    public async Task<ChainView> ReadAsync(CancellationToken cancellationToken)
    {
        await _lock.WaitAsync(cancellationToken);
        try
        {
            Reading reading = await ReadAsync(await OpenAsync(cancellationToken), cancellationToken);
            (_last, Failure) = (reading, null);
            return reading.View;
        }
        catch (ChainException exception)
        {
            // An unexpected response may mean that the contracts no longer exist.
            if (exception is not (RpcException or ChainUnreachableException))
                VerifyAgain();
            Failure = exception;
            throw;
        }
        finally
        {
            _lock.Release();
        }
    }

    /// <summary>Makes the next poll verify the contracts again.</summary>
    public void VerifyAgain() => _verified = null;

    public void Dispose() => _lock.Dispose();

    private async Task<Deployment> OpenAsync(CancellationToken cancellationToken)
    {
        // After a failure, the URL may point to a different chain.
        if (_verified is { } known && (Failure is null || await chain.GetIdAsync(cancellationToken) == known.ChainId))
            return known;
        return _verified = await Deployment.OpenAsync(chain, settings.Escrow, founding.Genesis, cancellationToken);
    }

    private async Task<Reading> ReadAsync(Deployment deployment, CancellationToken cancellationToken)
    {
        ChainBlock next = await chain.GetNextBlockAsync(cancellationToken);
        (long timestamp, TimeSpan offset) = (clock.GetTimestamp(), clock.Offset);
        GasPrice price = await chain.GetGasPriceAsync(next, cancellationToken);
        BigInteger balance = await chain.GetBalanceAsync(settings.Key.Address, cancellationToken);
        LightClientStatus status = await deployment.LightClient.GetStatusAsync(next.Time, cancellationToken);
        TrustedCommittees committees = await deployment.LightClient.GetCommitteesAsync(cancellationToken);
        return new Reading(new ChainView(deployment, next.Time, price.Total, balance, status, committees), timestamp, offset);
    }
}
