using System.Net;
using Walrus.Runtime.Replication.Pruning;
using Walrus.Storage.Bookmarks;

namespace Walrus.Network.Tests.Runtime.Replication;

public sealed class KnownBookmarksTests
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    private readonly MemoryLedgerBookmark _file = new();

    [Fact]
    public async Task A_bookmark_that_does_not_move_holds_for_seven_days_across_restarts()
    {
        KnownBookmarks before = new(_file), after = new(_file);
        before.NoteDisk("stuck", 10);
        before.NoteDisk("moving", 10);
        before.NoteFollower(IPAddress.Loopback, 12);
        before.Pass(6 * Day, isDue: false);
        await before.SaveAsync(TestContext.Current.CancellationToken);
        await after.LoadAsync(TestContext.Current.CancellationToken);
        after.NoteDisk("stuck", 10);
        after.NoteDisk("moving", 20);
        Assert.Equal([10ul, 20, 12], after.ListDisks().Concat(after.ListFollowers()).Select(static hold => hold.Height));

        after.Pass(Day, isDue: false);

        Assert.Equal([new JournalHold("a disk", 20)], after.ListDisks().Concat(after.ListFollowers()));
    }

    [Fact]
    public void Strangers_who_keep_asking_for_old_blocks_delay_a_pruning_by_seven_days_and_take_bounded_room()
    {
        KnownBookmarks bookmarks = new(_file);
        for (ulong day = 0; day < 7; day++)
        {
            for (int stranger = 0; stranger < 1000; stranger++)
                bookmarks.NoteFollower(new IPAddress(stranger), day);
            Assert.Equal(256, bookmarks.ListFollowers().Count);
            bookmarks.Pass(Day, isDue: true);
        }

        Assert.Empty(bookmarks.ListFollowers());
    }

    [Fact]
    public void A_process_of_an_older_release_begins_the_wait_again()
    {
        KnownBookmarks bookmarks = new(_file);
        bookmarks.Pass(8 * Day, isDue: true);

        bookmarks.StartOver();

        Assert.Equal((TimeSpan.Zero, TimeSpan.Zero), (bookmarks.Age, bookmarks.Overdue));
    }
}
