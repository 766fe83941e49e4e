using System.Text.Json;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Replication;
using Walrus.Storage.Postgres.Recovery;

namespace Walrus.Hosting.Recovery;

/// <summary>
/// Lets the processes of a cluster compare the newest journal records that they have used. The last orderer may have acknowledged a block
/// that no other process has read, so a new orderer must ask before it writes.
/// </summary>
internal sealed class JournalWitnesses : IJournalWitnesses
{
    private const string Subject = "ledger";

    private readonly GuardedJournal _journal;
    private readonly Witnesses _witnesses;

    public JournalWitnesses(GuardedJournal journal, Witnesses witnesses)
    {
        (_journal, _witnesses) = (journal, witnesses);
        witnesses.Offer(Subject, _ => Task.FromResult(journal.FindNewest() is { } newest ? JsonSerializer.Serialize(newest) : null));
    }

    public async Task ConfirmAsync(CancellationToken cancellationToken)
    {
        await _witnesses.AskAsync(Subject, own: "", json => _journal.Expect(JsonSerializer.Deserialize<RecordDigest>(json)!));
        await _journal.RequireWritableAsync(cancellationToken);
    }
}
