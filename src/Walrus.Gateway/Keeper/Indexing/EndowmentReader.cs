using System.Numerics;
using Walrus.Core.Identifiers;
using Walrus.Evm.Abi;
using Walrus.Evm.Chains;
using Walrus.Evm.Contracts;

namespace Walrus.Gateway.Keeper.Indexing;

/// <summary>An endowment's state, which takes effect once the block is final. The terms are null if the endowment is closed.</summary>
internal sealed record EndowmentReading(Endowment? Terms, ChainBlock Block);

/// <summary>Reads endowments, even from a server that has pruned a block's state by the time the block is final.</summary>
internal sealed class EndowmentReader(Chain chain, KeeperSettings settings)
{
    private readonly EscrowContract _escrow = new(chain, settings.Escrow);

    public async Task<EndowmentReading> ReadAsync(BigInteger id, ChainBlock final, CancellationToken cancellationToken)
    {
        try
        {
            return new EndowmentReading(await _escrow.FindEndowmentAsync(id, Hex.OfNumber(final.Number), cancellationToken), final);
        }
        catch (ChainException ex) when (ex is not ChainUnreachableException)
        {
            ChainBlock latest = await chain.GetBlockAsync(Chain.Latest, cancellationToken);
            if (latest.Number <= final.Number)
                throw;
            Endowment? terms = await _escrow.FindEndowmentAsync(id, Hex.OfNumber(latest.Number), cancellationToken);
            // The keeper drops an endowment that is no longer assigned to it, so such a change is applied only after its block is final.
            bool isOurs = terms?.KeeperAt(latest.Time) == settings.Key.Address;
            return new EndowmentReading(terms, isOurs && await IsUnchangedAsync(id, final, latest, cancellationToken) ? final : latest);
        }
    }

    private async Task<bool> IsUnchangedAsync(BigInteger id, ChainBlock final, ChainBlock latest, CancellationToken cancellationToken)
    {
        try
        {
            Bytes32[][] topics = [[], [AbiValue.WordOf(id)]];
            return await chain.GetLogsAsync(settings.Escrow, topics, final.Number + 1, latest.Number, cancellationToken) is [];
        }
        catch (RpcException)
        {
            // The range is too long for this provider. Wait for finality instead, which does not need the events.
            return false;
        }
    }
}
