using Walrus.Client.Json;
using Walrus.Dashboard.Stories;
using Walrus.Support.Ledgers;

namespace Walrus.Network.Tests.Dashboard.Stories;

public sealed class EpochGridTests
{
    [Fact]
    public void Among_a_hundred_nodes_only_those_that_failed_joined_or_left_have_their_own_rows()
    {
        NodeResultBody[] before = [.. Enumerable.Range(0, 100).Select(static index => Result(index, NodeResultBody.Passed))];
        NodeResultBody[] after = [.. before[1..98], Result(98, NodeResultBody.Partial), Result(99, NodeResultBody.Failed)];
        EpochReportBody[] epochs = [Epoch(2, after), Epoch(1, before)];

        EpochGrid grid = EpochGrid.Of(epochs, now: null, showsAll: false);

        Assert.Equal(
            ["node-98 ✓½", "node-99 ✓✕", "node-0 ✓"],
            grid.Rows.Select(static row => $"{row.Name} {string.Concat(row.Cells.Select(static cell => cell.Sign))}"));
        Assert.Equal((97, 100), (grid.Omitted, EpochGrid.Of(epochs, now: null, showsAll: true).Rows.Length));
    }

    [Fact]
    public void One_sentence_says_who_passed_who_failed_who_joined_or_left_and_what_was_paid() =>
        Assert.Equal(
            "In epoch 7, 1 node passed the storage challenge, node-1 failed, node-2 joined the committee, node-1 left the committee, "
            + "and the nodes were paid 244 FROST.",
            (Epoch(7, [Result(0, NodeResultBody.Passed), Result(1, NodeResultBody.Failed)]) with { Joined = ["node-2"], Left = ["node-1"] })
                .Describe());

    private static NodeResultBody Result(int index, string result) =>
        new(Make.Id((ulong)index), $"node-{index}", result, 0, 0, 0, 0UL, 0UL);

    private static EpochReportBody Epoch(uint number, NodeResultBody[] nodes) =>
        new(number, 0, EpochReportBody.Held, nodes, [], [], 244UL, 0UL, StoredBytes: null, MovedShards: null);
}
