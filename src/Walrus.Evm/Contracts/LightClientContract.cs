using Walrus.Core.Identifiers;
using Walrus.Evm.Abi;
using Walrus.Evm.Chains;
using Walrus.Ledger.Checkpoints;
using Walrus.Ledger.Evm;

namespace Walrus.Evm.Contracts;

/// <summary>The deployment parameters of a light client. The trusting period and the maximum proof age are in seconds.</summary>
internal sealed record LightClientTerms(Bytes32 Network, ulong EpochDurationMs, ulong TrustingPeriod, ulong MaxProofAge);

/// <summary>The newest checkpoint that a light client has accepted, and the time at which it freezes unless it gets a newer one.</summary>
internal sealed record LightClientStatus(bool IsFrozen, ulong TrustedUntil, ulong Height, Epoch Epoch);

/// <summary>The commitments of the committees that a light client trusts, and their first epochs.</summary>
internal sealed record TrustedCommittees(Bytes32 Current, Epoch Since, Bytes32 Previous, Epoch PreviousSince);

/// <summary>A deployed <c>WalrusLightClient</c> (contracts 3).</summary>
internal sealed class LightClientContract(Chain chain, EvmAddress address)
{
    /// <summary>The maximum number of seconds by which a header or a statement may be ahead of the chain's clock.</summary>
    public const ulong MaxClockLead = 60;

    public EvmAddress Address => address;

    public static ContractCall Deploy(LightClientTerms terms, Checkpoint checkpoint, CommitteeRoster signers)
    {
        byte[] arguments = AbiValue.Encode(
            terms.Network, terms.EpochDurationMs, terms.TrustingPeriod, terms.MaxProofAge,
            EvmFormat.Checkpoint(checkpoint, signers), EvmFormat.Members(signers));
        return new ContractCall("deployment", To: null, [.. CompiledContract.LightClient.Bytecode, .. arguments]);
    }

    public ContractCall Refresh(Checkpoint checkpoint, CommitteeRoster signers) =>
        new("refresh", address, AbiValue.Call("refresh(bytes)", EvmFormat.Checkpoint(checkpoint, signers)));

    public ContractCall HandOver(CommitteeHandover handover, CommitteeRoster outgoing) => new(
        "handOver", address,
        AbiValue.Call("handOver(bytes,bytes)", EvmFormat.Checkpoint(handover.Checkpoint, outgoing), EvmFormat.Members(handover.Next)));

    public async Task<LightClientTerms> GetTermsAsync(CancellationToken cancellationToken) => new(
        (await ReadAsync("network()", cancellationToken)).Word(), (await ReadAsync("epochDurationMs()", cancellationToken)).U64(),
        (await ReadAsync("trustingPeriod()", cancellationToken)).U64(), (await ReadAsync("maxProofAge()", cancellationToken)).U64());

    public async Task<uint> GetShardsAsync(CancellationToken cancellationToken) => (await ReadAsync("shards()", cancellationToken)).U32();

    /// <summary>Gets the light client's status as of <paramref name="now"/>, which is the time of the next block.</summary>
    public async Task<LightClientStatus> GetStatusAsync(ulong now, CancellationToken cancellationToken)
    {
        AbiReader words = await ReadAsync("status()", cancellationToken);
        LightClientStatus status = new(words.Bool(), words.U64(), words.U64(), new Epoch(words.U32()));
        return status with { IsFrozen = status.IsFrozen || now > status.TrustedUntil };
    }

    public async Task<TrustedCommittees> GetCommitteesAsync(CancellationToken cancellationToken)
    {
        AbiReader words = await ReadAsync("committees()", cancellationToken);
        return new TrustedCommittees(words.Word(), new Epoch(words.U32()), words.Word(), new Epoch(words.U32()));
    }

    private async Task<AbiReader> ReadAsync(string signature, CancellationToken cancellationToken) =>
        new(await chain.CallAsync(address, AbiValue.Call(signature), Chain.Latest, cancellationToken));
}
