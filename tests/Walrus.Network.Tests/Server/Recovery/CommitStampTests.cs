using System.Text;
using Walrus.Hosting.Recovery.Copies;
using Walrus.S3.Catalog;
using Walrus.S3.Recovery;
using Walrus.Storage.Commits;

namespace Walrus.Network.Tests.Server.Recovery;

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

    [Fact]
    public void Names_that_release_15_has_changed_after_a_rollback_are_newer_than_those_of_a_counted_run()
    {
        CopiedNames counted = new(new NameLogEnd("log", Length: 1, Checksum: 0), Position: 3, DateTimeOffset.UnixEpoch)
        {
            Stamp = new CommitStamp(Guid.Empty, Sequence: 1) { Run = 7 },
            Version = new CatalogVersion(LastId: 10, Snapshot: 1, IsSettled: true, LastChange: 0),
        };
        CopiedNames uncounted = counted with { Stamp = counted.Stamp with { Run = 0 } };
        CopiedNames changed = uncounted with { Version = counted.Version with { LastId = 30 } };

        Assert.True(CopiedNames.ByAge.Compare(uncounted, counted) < 0);
        Assert.True(CopiedNames.ByAge.Compare(changed, counted) > 0);
    }

    private static CommitStamp Parse(string stamp) =>
        CopyMark.Parse(Encoding.UTF8.GetBytes($$"""{"format": 1, "position": 3{{stamp}}}"""), "copy").Stamp;
}
