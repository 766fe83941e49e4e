using System.Text;
using Walrus.Hosting.Recovery.Copies;
using Walrus.Storage.Commits;

namespace Walrus.Server.Tests.Recovery;

public sealed class CommitStampTests
{
    private static readonly DateTimeOffset Today = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Fact]
    public void Counted_runs_follow_those_of_earlier_releases_whatever_their_dates()
    {
        CommitStamp[] oldestFirst =
        [
            Parse(""),
            Parse($$""", "stamp": {"generation": "{{Guid.CreateVersion7(Today)}}", "sequence": 9}"""),
            Parse($$""", "stamp": {"generation": "{{Guid.CreateVersion7(Today.AddDays(9))}}", "sequence": 8}"""),
            Parse($$""", "stamp": {"generation": "{{Guid.CreateVersion7(Today.AddDays(5))}}", "sequence": 7, "run": 1}"""),
            Parse($$""", "stamp": {"generation": "{{Guid.CreateVersion7(Today.AddDays(-5))}}", "sequence": 6, "run": 2}"""),
        ];

        Assert.Equal(oldestFirst, Enumerable.Reverse(oldestFirst).Order());
    }

    private static CommitStamp Parse(string stamp) =>
        CopyMark.Parse(Encoding.UTF8.GetBytes($$"""{"format": 1, "position": 3{{stamp}}}"""), "copy").Stamp;
}
