using Walrus.Evm.Abi;

namespace Walrus.Evm.Chains;

/// <summary>The precompiles that the light client needs. Calling a missing precompile succeeds and returns no data.</summary>
internal static class Precompiles
{
    // An all-zero input is valid for each of these precompiles.
    private static readonly (string Name, int Address, int InputBytes, int OutputBytes)[] Needed =
    [
        ("BLAKE2b (EIP-152)", 0x09, 213, 64),
        ("BLS12-381 (EIP-2537)", 0x0b, 256, 128),
        ("BLS12-381 (EIP-2537)", 0x0d, 512, 256),
        ("BLS12-381 (EIP-2537)", 0x0f, 384, 32),
        ("BLS12-381 (EIP-2537)", 0x11, 128, 256),
    ];

    // The expensive calls in one signature check, with the gas that each costs on Ethereum as a separate transaction.
    private static readonly (int Address, int InputBytes, ulong Gas, ulong Calls)[] SignatureCheck =
    [
        (0x0f, 768, 126_972, 1),
        (0x11, 128, 45_312, 2),
    ];

    /// <summary>Measures how much more gas a signature check costs on this chain than on Ethereum.</summary>
    public static async Task<ulong> MeasureSurchargeAsync(Chain chain, EvmAddress sender, CancellationToken cancellationToken)
    {
        ulong surcharge = 0;
        foreach ((int address, int input, ulong usual, ulong calls) in SignatureCheck)
        {
            ContractCall probe = new("probe", new EvmAddress(AbiValue.WordOf(address)), new byte[input]);
            ulong gas = await chain.EstimateGasAsync(sender, probe, Chain.Latest, cancellationToken);
            surcharge += calls * (Math.Max(gas, usual) - usual);
        }

        return surcharge;
    }

    public static async Task<string[]> FindMissingAsync(Chain chain, CancellationToken cancellationToken)
    {
        List<string> missing = [];
        foreach ((string name, int address, int input, int output) in Needed)
        {
            byte[] answer =
                await chain.CallAsync(new EvmAddress(AbiValue.WordOf(address)), new byte[input], Chain.Latest, cancellationToken);
            if (answer.Length != output)
                missing.Add(name);
        }

        return [.. missing.Distinct()];
    }
}
