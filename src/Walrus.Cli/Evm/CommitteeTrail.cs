using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Evm.Contracts;
using Walrus.Ledger.Checkpoints;
using Walrus.Ledger.Evm;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Proofs;

namespace Walrus.Cli.Evm;

/// <summary>Verifies the chain of hand-overs from a genesis, so that the gateway cannot substitute its own committee.</summary>
internal sealed class CommitteeTrail(EvmSession session, Genesis genesis)
{
    // Stake can be withdrawn within this many epochs.
    private const uint UnstakingEpochs = 2;

    private readonly List<CommitteeRoster> _rosters = [CommitteeRoster.First(genesis)];
    private readonly CertificateVerifier _certificates = new();

    public async Task<CommitteeRoster> GetAsync(Epoch epoch)
    {
        while (_rosters[^1].Epoch < epoch)
        {
            CommitteeHandover handover = await session.Gateway.Ledger.GetHandoverAsync(_rosters[^1].Epoch, session.Cancellation);
            Require(handover.Checkpoint, () => handover.Verify(_rosters[^1], _certificates));
            _rosters.Add(handover.Next);
        }

        return _rosters[Math.Max((int)epoch.Value - 1, 0)];
    }

    /// <summary>Gets and verifies the newest checkpoint, and returns it with its committee.</summary>
    public async Task<(Checkpoint Checkpoint, CommitteeRoster Signers)> GetCheckpointAsync()
    {
        Checkpoint checkpoint = await session.Gateway.Ledger.GetCheckpointAsync(session.Cancellation);
        CommitteeRoster signers = await GetAsync(checkpoint.Header.Epoch);
        Require(checkpoint, () => checkpoint.Verify(signers, _certificates));
        return (checkpoint, signers);
    }

    /// <summary>Verifies that every committee that the light client trusts was a real committee of the network.</summary>
    public async Task<TrustedCommittees> VerifyAsync(LightClientContract client)
    {
        TrustedCommittees trusted = await client.GetCommitteesAsync(session.Cancellation);
        if (trusted.Since > (await session.Gateway.Ledger.GetInfoAsync(session.Cancellation)).Epoch)
            throw new CommandFailedException(
                $"The light client already trusts a committee for epoch {trusted.Since}, which cannot be checked yet.",
                "Run the command again when that epoch has begun.");
        await RequireCommitteeAsync(trusted.Current, trusted.Since);
        if (trusted.Previous != default)
            await RequireCommitteeAsync(trusted.Previous, trusted.PreviousSince);
        return trusted;
    }

    /// <summary>
    /// Verifies the light client's committees, and fails if its current committee was replaced so long ago that the members may have
    /// nothing at stake.
    /// </summary>
    public async Task RequireRecentAsync(Deployment deployment)
    {
        TrustedCommittees trusted = await VerifyAsync(deployment.LightClient);
        uint present = (await session.Gateway.Ledger.GetInfoAsync(session.Cancellation)).Epoch.Value;
        Epoch recent = new(present - Math.Min(UnstakingEpochs, present - trusted.Since.Value));
        if (EvmFormat.Commitment(await GetAsync(recent)) != trusted.Current)
            throw new CommandFailedException(
                $"The light client trusts a committee that had been replaced by epoch {recent}.",
                "Nothing was spent. Try again when a keeper has handed it over.");
        if (deployment.Terms.TrustingPeriod * 1000 > UnstakingEpochs * genesis.EpochDurationMs)
            session.Console.Error.WriteLine("Warning: the light client's trusting period is longer than unstaking takes.");
    }

    private async Task RequireCommitteeAsync(Bytes32 commitment, Epoch epoch)
    {
        if (EvmFormat.Commitment(await GetAsync(epoch)) != commitment)
            throw new CommandFailedException(
                $"The light client trusts a committee that the network did not have in epoch {epoch}.", "Do not use this deployment.");
    }

    private void Require(Checkpoint checkpoint, Action verify)
    {
        const string Next = "The gateway does not follow this genesis. Choose another one with --url.";
        if (checkpoint.Header.Network != NetworkId.Of(genesis))
            throw new CommandFailedException($"Block {checkpoint.Header.Height} belongs to another network.", Next);
        try
        {
            verify();
        }
        catch (InvalidProofException exception)
        {
            throw new CommandFailedException(exception.Message, Next);
        }
    }
}
