using Walrus.Client.Auditing;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Checkpoints;

namespace Walrus.Cli.Verification;

/// <summary>Replays a ledger's blocks from any source.</summary>
/// <param name="audit">The audit, initialized with the ledger's genesis.</param>
/// <param name="findHandover">
/// Gets the hand-over that the outgoing committee signed at an epoch change, or null if it is unavailable.
/// </param>
internal sealed class AuditRun(LedgerAudit audit, Func<EpochTurn, Task<CommitteeHandover?>> findHandover)
{
    /// <summary>The text of the progress line.</summary>
    public const string Label = "Checking the ledger";

    // A batch is large enough to keep all processors busy, and small enough for regular progress updates.
    private const int BlocksAtOnce = 64, BytesAtOnce = 4 << 20;

    /// <summary>Executes all blocks and checks the final state.</summary>
    public async Task<LedgerAuditReport> FinishAsync(IAsyncEnumerable<Block> blocks)
    {
        await foreach (Block[] some in GroupAsync(blocks))
        {
            bool isChecked = false;
            for (int i = 0; i < some.Length; i++)
            {
                if (!isChecked)
                    audit.CheckAhead(some[i..]);
                EpochTurn? turn = audit.Apply(some[i]);
                isChecked = turn is null;
                if (turn is not null && await findHandover(turn) is { } handover)
                    audit.Check(turn, handover);
            }
        }

        return audit.Finish();
    }

    private static async IAsyncEnumerable<Block[]> GroupAsync(IAsyncEnumerable<Block> blocks)
    {
        List<Block> group = [];
        long bytes = 0;
        await foreach (Block block in blocks)
        {
            group.Add(block);
            bytes += block.Transactions.Sum(static signed => (long)signed.Length);
            if (group.Count < BlocksAtOnce && bytes < BytesAtOnce)
                continue;
            yield return [.. group];
            group.Clear();
            bytes = 0;
        }

        yield return [.. group];
    }
}
