using Microsoft.Extensions.Configuration;
using Walrus.Evm.Sending;
using Walrus.Gateway.Keeper;

namespace Walrus.Hosting.Options;

/// <summary>Reads the options of the keeper, which depend on each other.</summary>
internal static class KeeperOptions
{
    /// <summary>Reads the keeper's settings. Returns null if no keeper is configured.</summary>
    public static KeeperSettings? Read(IConfiguration configuration, ServerRoles roles)
    {
        var given = (
            OptionTable.EvmChain.From(configuration), OptionTable.EvmEscrow.From(configuration), OptionTable.EvmKey.From(configuration));
        PriceList? prices = OptionTable.EvmTokens.From(configuration);
        ulong firstBlock = OptionTable.EvmFirstBlock.From(configuration);
        ulong? confirmations = OptionTable.EvmConfirmations.From(configuration);
        (TimeSpan poll, TimeSpan timeout) = (OptionTable.EvmPoll.From(configuration), OptionTable.EvmTimeout.From(configuration));
        SenderOptions sending = new(OptionTable.EvmMaxFee.From(configuration) * GasBid.Gwei, OptionTable.EvmPatience.From(configuration));
        if (given is (null, null, null) && prices is null)
            return null;
        if (given is not ({ } chain, { } escrow, { } keyFile))
            throw new OptionException("--evm-chain, --evm-escrow and --evm-key: a keeper needs all three.");
        if (!roles.HasFlag(ServerRoles.Gateway))
            throw new OptionException("--evm-chain: a keeper needs the role gateway.");
        return new KeeperSettings(chain, escrow, LoadKey(keyFile), prices ?? PriceList.Empty)
        {
            FirstBlock = firstBlock,
            Confirmations = confirmations,
            Period = poll,
            Timeout = timeout,
            Sending = sending,
        };
    }

    private static EvmKey LoadKey(string file)
    {
        try
        {
            return EvmKey.Load(file);
        }
        catch (InvalidDataException exception)
        {
            throw new OptionException($"--evm-key: {exception.Message}");
        }
    }
}
