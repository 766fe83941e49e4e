using Walrus.Storage.Journals;
using Walrus.Storage.Postgres.Journals;
using Walrus.Storage.Postgres.Recovery;
using Walrus.Support.Servers;

namespace Walrus.System.Tests.StorageServers.Recovery;

[Needs(Tool.Postgres)]
public sealed class GuardedJournalTests(PostgresServer postgres) : IAsyncLifetime
{
    private readonly DatabaseStatus _status = new();
    private string _database = "", _older = "";
    private GuardedJournal _journal = null!;

    /// <summary>Writes two records, and keeps a database that has only the first.</summary>
    public async ValueTask InitializeAsync()
    {
        _database = await postgres.CreateDatabaseAsync($"guarded_{Guid.NewGuid():N}");
        _journal = Open(_database, _status);
        await AppendAsync(_journal, 1);
        _older = await postgres.CopyDatabaseAsync(_database);
        await AppendAsync(_journal, 2);
    }

    public ValueTask DisposeAsync() => _journal.DisposeAsync();

    [Fact]
    public async Task An_older_database_is_neither_read_nor_continued_until_the_right_one_returns()
    {
        await SwapAsync(isLoss: true);

        await Assert.ThrowsAsync<IOException>(async () => await _journal.GetHeadAsync());
        await Assert.ThrowsAsync<IOException>(() => AppendAsync(_journal, 3));
        Assert.Equal([[1], [2]], await _journal.ReadAsync(0).Select(static record => record.Bytes.ToArray()).ToArrayAsync());
        await SwapAsync(isLoss: false);
        await AppendAsync(_journal, 3);
        Assert.Equal(3, await _journal.GetHeadAsync());
    }

    [Fact]
    public async Task A_longer_journal_with_another_record_is_a_loss_too()
    {
        await using (GuardedJournal fork = Open(_older))
        {
            await AppendAsync(fork, 8);
            await AppendAsync(fork, 9);
        }

        await SwapAsync(isLoss: true);

        Assert.Contains("entry 1 of the ledger", _status.LedgerLoss, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_process_that_has_missed_the_last_record_does_not_order_if_another_one_has_it()
    {
        await using GuardedJournal behind = Open(_older);
        await behind.AcquireWriterAsync();
        behind.Expect(_journal.FindNewest()!);

        await Assert.ThrowsAsync<IOException>(() => behind.RequireWritableAsync(CancellationToken.None));

        await behind.ReleaseWriterAsync();
        await Assert.ThrowsAsync<IOException>(() => AppendAsync(behind, 9));
        await using PostgresLedgerJournal recovery = new(_older);
        await Until("the lock is free", async () => await Record.ExceptionAsync(async () => await recovery.AcquireWriterAsync()) is null);
        Assert.Equal(1, await recovery.GetHeadAsync());
    }

    [Fact]
    public void Only_the_newest_records_are_kept()
    {
        RecentRecords recent = new(budget: 3500);
        for (int position = 0; position < 10; position++)
            Assert.True(recent.TryAdd(new JournalRecord(position, new byte[1000])));

        Assert.True(recent.TryAdd(new JournalRecord(0, new byte[1000])));
        Assert.False(recent.TryAdd(new JournalRecord(9, new byte[1])));
        Assert.Equal([7, 8, 9], recent.ListTail().Select(static record => record.Position));
    }

    private static GuardedJournal Open(string database, DatabaseStatus? status = null) =>
        new(new PostgresLedgerJournal(database), database, status ?? new(), TimeProvider.System);

    private static async Task AppendAsync(GuardedJournal journal, byte content)
    {
        await journal.AppendAsync(await journal.AcquireWriterAsync(), [new[] { content }]);
        await journal.ReleaseWriterAsync();
    }

    /// <summary>The first checks may get a connection that the swap has ended.</summary>
    private async Task SwapAsync(bool isLoss)
    {
        await postgres.SwapDatabasesAsync(_database, _older);
        await Until(
            "the journal has reached the database",
            async () => await Record.ExceptionAsync(() => _journal.CheckAsync(CancellationToken.None)) is null);
        Assert.Equal(isLoss, _status.LedgerLoss is not null);
    }
}
