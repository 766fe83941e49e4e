namespace Walrus.System.Tests.Cluster.Partitions;

/// <summary>
/// Tests the linearizability checker. In a history, "w a 0 1" is a write of the value a from second 0 to second 1. "-" means no value, and
/// "?" means no response.
/// </summary>
public sealed class LinearizabilityTests
{
    [Theory]
    [InlineData("r - 0 1, w a 2 3, r a 4 5, w - 6 7, r - 8 9")]
    [InlineData("w a 0 9, r - 1 2, r a 3 4")]
    [InlineData("w a 0 5, w b 1 6, r a 7 8")]
    [InlineData("w a 0 ?, w b 1 2, r b 3 4, r a 5 6")]
    [InlineData("w a 0 ?, r - 1 2")]
    [InlineData("w - 0 ?, w - 1 ?, w a 2 3, r - 4 5, w b 6 7, r - 8 9")]
    public void A_history_with_a_valid_order_passes(string history) => Assert.Null(Linearizability.FindViolation(Parse(history)));

    [Theory]
    [InlineData("w a 0 1", "r - 2 3")] // A lost write.
    [InlineData("w a 0 1, w b 2 3", "r a 4 5")] // A stale read.
    [InlineData("w a 0 1, w - 2 3", "r a 4 5")] // A deleted value reappears.
    [InlineData("w a 0 9, r a 1 2", "r - 3 4")] // Readers disagree about a write in progress.
    [InlineData("w a 0 5, w b 1 6, r a 7 8", "r b 9 10")] // Each of two concurrent writes appears to be the last.
    [InlineData("w a 2 ?", "r a 0 1")] // A value is read before it is written.
    [InlineData("w a 0 1", "r x 2 3")] // A value is read that was never written.
    [InlineData("w - 0 ?, w a 2 3, r - 4 5, w b 6 7", "r - 8 9")] // A failed write takes effect twice.
    public void A_history_without_a_valid_order_reports_the_impossible_read(string before, string read) =>
        Assert.Equal(Parse(read).Single(), Linearizability.FindViolation(Parse($"{before}, {read}")));

    private static IEnumerable<Operation> Parse(string history) =>
        from text in history.Split(", ")
        let words = text.Split(' ')
        select new Operation(words[0] == "w", words[1] == "-" ? null : words[1], Time(words[2])!.Value, Time(words[3]));

    private static TimeSpan? Time(string word) => int.TryParse(word, out int seconds) ? TimeSpan.FromSeconds(seconds) : null;
}
