using Walrus.Evm.Chains;
using Walrus.Evm.Contracts;
using Walrus.Grains.Ledger;

namespace Walrus.Keeper.Books;

/// <summary>Reads the chain for this process. It sends nothing.</summary>
internal sealed class ChainWatch(Chain chain, KeeperSettings settings, EscrowBook book, LedgerFounding founding) : IDisposable
{
    private readonly SemaphoreSlim _turn = new(1, 1);
    private volatile ChainView? _view;

    /// <summary>The last reading that succeeded.</summary>
    public ChainView? View => _view;

    /// <summary>Why the last reading failed; null if it succeeded.</summary>
    public ChainException? Failure { get; private set; }

    /// <summary>Brings the view and the book up to date.</summary>
    public async Task<ChainView> ReadAsync(CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            // After a failure the server may be another one.
            Deployment deployment = (Failure is null ? _view?.Deployment : null)
                ?? await Deployment.OpenAsync(chain, settings.Escrow, founding.Genesis, cancellationToken);
            ChainView view = await ReadAsync(deployment, cancellationToken);
            (_view, Failure) = (view, null);
            return view;
        }
        catch (ChainException failure)
        {
            Failure = failure;
            throw;
        }
        finally
        {
            _turn.Release();
        }
    }

    public void Dispose() => _turn.Dispose();

    private async Task<ChainView> ReadAsync(Deployment deployment, CancellationToken cancellationToken)
    {
        ChainBlock final = await chain.GetBlockAsync(Chain.Finalized, cancellationToken);
        await book.UpdateAsync(final, cancellationToken);
        foreach (OrderEntry order in book.Orders
            .Where(order => order is { IsWatched: true, IsClosed: false } && order.Terms.Deadline >= final.Time))
            order.State = await deployment.Escrow.GetStateAsync(order.Id, cancellationToken);

        ChainBlock next = await chain.GetNextBlockAsync(cancellationToken);
        return new ChainView(
            deployment, next.Time, final.Number, (await chain.GetGasPriceAsync(next, cancellationToken)).Total,
            await chain.GetBalanceAsync(settings.Key.Address, cancellationToken),
            await deployment.LightClient.GetStatusAsync(next.Time, cancellationToken),
            await deployment.LightClient.GetCommitteesAsync(cancellationToken));
    }
}
