using System.ComponentModel;
using Walrus.Client.Text;

namespace Walrus.Client.Json;

/// <summary>Describes how much of the ledger's history a process keeps.</summary>
internal sealed record JournalBody(
    [Description("The size of the blocks that are kept.")] long Bytes,
    [Description("The size above which the oldest blocks are dropped; null if all are kept.")] long? LimitBytes,
    [Description("The first block after the genesis that is kept.")] ulong FirstBlock,
    [Description("What the pruning of a journal above its limit waits for; otherwise null.")] string? WaitsFor)
{
    public string Describe() => HumanText.Size(Bytes)
        + (LimitBytes is { } limit ? $" of {HumanText.Size(limit)}" : ", without a limit")
        + (FirstBlock > 1 ? $", from block {FirstBlock} on" : "")
        + (WaitsFor is null ? "" : $"; its pruning waits for {WaitsFor}");
}
