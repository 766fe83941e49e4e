using System.Numerics;
using System.Security.Cryptography;
using Walrus.Evm.Abi;
using Walrus.Evm.Chains;
using Walrus.Runtime.Operations.Time;

namespace Walrus.Gateway.Keeper.Work;

/// <summary>
/// Estimates the cost of a settlement or a claim on this chain. The keeper needs the cost before it buys storage, but can estimate the
/// actual call only afterwards. It therefore measures the costs that differ between chains, and learns from its own transactions.
/// </summary>
internal sealed class PaymentCosts(Chain chain, KeeperSettings settings, NetworkClock clock)
{
    // The gas on Ethereum for a proof with an ERC-20 payment, and the additional gas for each member that did not sign.
    private const ulong PaymentGas = 400_000, GasPerAbsent = 6000;

    // A payment checks the same signature as a refresh, and needs up to this much additional gas.
    private const ulong GasAboveRefresh = 100_000;

    private const int IdleRoundsPerMeasurement = 20;

    // OP Stack rollups have their data fee oracle at this address. On other chains the account is empty, and a call returns nothing.
    private static readonly EvmAddress FeeOracle = EvmAddress.Parse("0x420000000000000000000000000000000000000f");

    // Incompressible data that is as long as a settlement.
    private static readonly byte[] SampleData = [.. Enumerable.Range(0, 40).SelectMany(static index => SHA256.HashData([(byte)index]))];

    private volatile Measurement? _measured;
    private volatile Receipt? _lastReceipt;
    private ulong _lastEstimate;

    private sealed record Measurement(ulong Surcharge, BigInteger? DataFee, long Timestamp);

    public bool IsMeasured => _measured is not null;

    /// <summary>The fee in wei that a rollup charges in addition to the gas.</summary>
    public BigInteger DataFee => _measured?.DataFee ?? _lastReceipt?.DataFee ?? 0;

    /// <summary>Returns the maximum cost in wei of collecting a payment with a committee of the given size.</summary>
    public BigInteger At(BigInteger gasPrice, int members)
    {
        ulong expected = PaymentGas + GasPerAbsent * (ulong)(members / 3) + (_measured?.Surcharge ?? 0);
        return gasPrice * Math.Max(expected, Volatile.Read(ref _lastEstimate)) + DataFee;
    }

    public async Task MeasureIfDueAsync(CancellationToken cancellationToken)
    {
        if (_measured is { } last && clock.GetElapsedTime(last.Timestamp) < IdleRoundsPerMeasurement * settings.IdlePause)
            return;
        ulong surcharge = await Precompiles.MeasureSurchargeAsync(chain, settings.Key.Address, cancellationToken);
        _measured = new Measurement(surcharge, await FindDataFeeAsync(cancellationToken), clock.GetTimestamp());
    }

    /// <summary>
    /// Records a gas estimate. Refreshes are included, because otherwise one high estimate could stop all payments and never be corrected.
    /// </summary>
    public void RecordEstimate(string call, ulong gas)
    {
        if (IsLikePayment(call))
            Volatile.Write(ref _lastEstimate, call == "refresh" ? gas + GasAboveRefresh : gas);
    }

    public void RecordReceipt(string call, Receipt receipt)
    {
        if (IsLikePayment(call))
            _lastReceipt = receipt;
    }

    private static bool IsLikePayment(string call) => call is "settle" or "claim" or "refresh";

    private async Task<BigInteger?> FindDataFeeAsync(CancellationToken cancellationToken)
    {
        try
        {
            byte[] fee = await chain.CallAsync(FeeOracle, AbiValue.Call("getL1Fee(bytes)", SampleData), Chain.Latest, cancellationToken);
            return fee is [] ? null : new AbiReader(fee).Number();
        }
        catch (RpcException ex) when (ex.Revert is not null)
        {
            // This chain has a different contract at that address.
            return null;
        }
    }
}
