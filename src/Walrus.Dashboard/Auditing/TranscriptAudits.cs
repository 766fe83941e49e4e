using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Auditing;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Committees;
using Walrus.Runtime.Challenges;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Dashboard.Auditing;

/// <summary>The result of checking a transcript.</summary>
/// <param name="Report">The audit's findings, or null if the transcript is invalid.</param>
/// <param name="Contradiction">The reason why the transcript is invalid.</param>
internal sealed record TranscriptVerdict(ChallengeAuditReport? Report, string? Contradiction);

/// <summary>
/// Audits transcripts of storage challenges for viewers, as <c>walrus verify challenge</c> does.
/// Only one audit runs at a time, because each occupies a core.
/// </summary>
internal sealed class TranscriptAudits(IServiceProvider process) : IDisposable
{
    private readonly TranscriptKeeper? _keeper = process.GetService<TranscriptKeeper>();
    private readonly LedgerReplica _replica = process.GetRequiredService<LedgerReplica>();
    private readonly SemaphoreSlim _lock = new(1, 1);

    /// <summary>Whether this process stores transcripts, which is the case if it runs a gateway.</summary>
    public bool HasTranscripts => _keeper is not null;

    /// <summary>Recomputes an epoch's challenge. Returns null if there is no transcript for that epoch.</summary>
    public async Task<TranscriptVerdict?> CheckAsync(uint epoch, CancellationToken cancellation)
    {
        await _lock.WaitAsync(cancellation);
        try
        {
            if (_keeper is null || await _keeper.FindAsync(new Epoch(epoch), cancellation) is not { } json)
                return null;
            await using (json)
                return await Task.Run(() => Check(json), cancellation);
        }
        finally
        {
            _lock.Release();
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _lock.Dispose();

    private TranscriptVerdict Check(Stream json)
    {
        try
        {
            ChallengeTranscript transcript = ChallengeTranscript.Read(json);
            return _replica.Read(machine => FindStranger(machine, transcript)) is { } stranger
                ? new TranscriptVerdict(null, stranger)
                : new TranscriptVerdict(ChallengeAudit.Verify(transcript), null);
        }
        catch (Exception ex) when (ex is ChallengeAuditException or JsonException)
        {
            return new TranscriptVerdict(null, ex.Message);
        }
    }

    /// <summary>Checks the transcript's network and committee against the ledger, because the audit itself trusts both.</summary>
    private static string? FindStranger(LedgerMachine machine, ChallengeTranscript transcript)
    {
        Bytes32 chain = transcript.ChallengeChainEnd;
        if (transcript.NetworkId != machine.Network.Bytes
            || (chain != machine.Genesis.ChallengeChainEnd && chain != machine.ChallengeChainEnd))
            return "The transcript belongs to another network.";
        Committee? committee =
            new[] { machine.CurrentCommittee, machine.PreviousCommittee }.FirstOrDefault(known => known?.Epoch.Value == transcript.Epoch);
        return committee is null
            || (transcript.Committee.Length == committee.Members.Count && committee.Members.All(member => IsNamed(transcript, member)))
            ? null
            : $"The transcript does not match the committee of epoch {transcript.Epoch}.";
    }

    private static bool IsNamed(ChallengeTranscript transcript, CommitteeMember member) => transcript.Committee.Any(named =>
        named.Node == member.Node && named.PublicKey.Span.SequenceEqual(member.Key.Bytes.Span)
        && named.Shards.Order().SequenceEqual(member.Shards.Order()));
}
