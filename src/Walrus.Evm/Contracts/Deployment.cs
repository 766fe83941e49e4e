using Walrus.Evm.Abi;
using Walrus.Evm.Chains;
using Walrus.Ledger.Networks;

namespace Walrus.Evm.Contracts;

/// <summary>An escrow and its light client that have been verified to run released code and to serve a given network.</summary>
internal sealed record Deployment(ulong ChainId, EscrowContract Escrow, LightClientContract LightClient, LightClientTerms Terms)
{
    /// <exception cref="ChainException">The contracts are missing, have unknown code, or belong to another network.</exception>
    public static async Task<Deployment> OpenAsync(Chain chain, EvmAddress address, Genesis genesis, CancellationToken cancellationToken)
    {
        EscrowContract escrow = await EscrowContract.OpenAsync(chain, address, cancellationToken);
        LightClientContract client = await escrow.GetLightClientAsync(cancellationToken);
        await CompiledContract.LightClient.IdentifyAsync(chain, client.Address, cancellationToken);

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
}
