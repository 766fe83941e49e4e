using Walrus.Evm.Abi;
using Walrus.Evm.Chains;
using Walrus.Ledger.Networks;

namespace Walrus.Evm.Contracts;

/// <summary>An escrow and its light client, which have this release's code and serve a given network.</summary>
internal sealed record Deployment(ulong ChainId, EscrowContract Escrow, LightClientContract LightClient, LightClientTerms Terms)
{
    /// <exception cref="ChainException">The contracts are missing, have other code, or are for another network.</exception>
    public static async Task<Deployment> OpenAsync(Chain chain, EvmAddress address, Genesis genesis, CancellationToken cancellationToken)
    {
        await RequireCodeAsync(chain, address, CompiledContract.Escrow, cancellationToken);
        EscrowContract escrow = new(chain, address);
        LightClientContract client = await escrow.GetLightClientAsync(cancellationToken);
        await RequireCodeAsync(chain, client.Address, CompiledContract.LightClient, cancellationToken);

        LightClientTerms terms = await client.GetTermsAsync(cancellationToken);
        if (terms.Network != NetworkId.Of(genesis).Bytes)
            throw new ChainException(
                $"The light client {client.Address} is for network {Hex.Of(terms.Network)}, not {NetworkId.Of(genesis)}.");
        uint shards = await client.GetShardsAsync(cancellationToken);
        if (terms.EpochDurationMs != genesis.EpochDurationMs || shards != genesis.Shards)
            throw new ChainException(
                $"The light client {client.Address} assumes epochs of {terms.EpochDurationMs} ms and {shards} shards, "
                + $"but the network has {genesis.EpochDurationMs} ms and {genesis.Shards}.");
        return new Deployment(await chain.GetIdAsync(cancellationToken), escrow, client, terms);
    }

    private static async Task RequireCodeAsync(
        Chain chain, EvmAddress address, CompiledContract expected, CancellationToken cancellationToken)
    {
        byte[] code = await chain.GetCodeAsync(address, cancellationToken);
        if (code.Length == 0)
            throw new ChainException($"The chain at {chain.Name} has no contract at {address}.");
        if (!expected.Matches(code))
            throw new ChainException($"The contract at {address} is not the {expected.Name} of this release.");
    }
}
