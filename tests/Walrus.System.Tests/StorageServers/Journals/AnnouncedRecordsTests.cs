using Npgsql;
using Walrus.Storage.Journals;
using Walrus.Storage.Postgres;
using Walrus.Storage.Postgres.Journals;
using Walrus.Support.Servers;

namespace Walrus.System.Tests.StorageServers.Journals;

[Needs(Tool.Postgres)]
public sealed class AnnouncedRecordsTests(PostgresServer server)
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public void Each_record_in_a_notification_is_returned_only_once()
    {
        AnnouncedRecords announced = new();
        announced.Add(AnnouncedRecords.ToNotice(7, [new byte[] { 1 }, new byte[] { 2, 3 }]));
        foreach (string foreign in new[] { "", "hello world", "9 ***" })
            announced.Add(foreign);

        Assert.Null(announced.Take(6));
        Assert.Equal([2, 3], announced.Take(8)!.Value.Bytes.ToArray());
        Assert.All(new[] { 7, 8, 9 }, position => Assert.Null(announced.Take(position)));
    }

    [Fact]
    public async Task Records_near_the_notification_size_limit_reach_a_follower()
    {
        string connection = await server.CreateDatabaseAsync("announced_sizes");
        await using PostgresLedgerJournal writer = new(connection), follower = new(connection);
        long head = await writer.AcquireWriterAsync(Cancel);
        foreach (int length in new[] { 1, 5_900, 5_922, 5_923, 6_000, 100_000, 1 })
        {
            byte[] record = [.. Enumerable.Range(0, length).Select(i => (byte)(i + head))];
            ValueTask waiting = follower.WaitForAppendAsync(head, Cancel);
            await writer.AppendAsync(head, [record], Cancel);
            await waiting;
            Assert.Equal(record, (await follower.ReadAsync(head++, Cancel).SingleAsync(Cancel)).Bytes.ToArray());
        }
    }

    [Fact]
    public void Only_a_notification_with_records_tells_where_the_journal_ends()
    {
        AnnouncedRecords announced = new();
        foreach (Action forget in new Action[] { () => announced.Add(""), () => announced.Add("9 ***"), announced.Clear })
        {
            announced.Add(AnnouncedRecords.ToNotice(7, [new byte[] { 1 }, new byte[] { 2 }]));
            Assert.Equal([9], Enumerable.Range(0, 12).Where(position => announced.EndsAt(position)));
            forget();
            Assert.DoesNotContain(Enumerable.Range(0, 12), position => announced.EndsAt(position));
        }
    }

    [Fact]
    public async Task A_follower_reads_small_records_without_a_query_and_large_ones_without_a_poll()
    {
        string connection = await server.CreateDatabaseAsync("announced_alone");
        await using PostgresLedgerJournal writer = new(connection);
        await using ILedgerJournal follower = new PostgresLedgerJournal(
            $"{connection};Command Timeout=1", new PostgresJournalOptions { PollInterval = TimeSpan.FromHours(1) });
        await using var database = NpgsqlDataSource.Create(connection);
        long head = await writer.AcquireWriterAsync(Cancel);

        // The follower needs a few records until it listens, and trusts the writer.
        await Until("a record is read while the table is locked", async () =>
            await Record.ExceptionAsync(() => FollowAsync(length: 1, locksTable: true)) is null);
        await FollowAsync(length: 100_000, locksTable: false);
        await FollowAsync(length: 2, locksTable: false);

        async Task FollowAsync(int length, bool locksTable)
        {
            ValueTask waiting = follower.WaitForAppendAsync(head, Cancel);
            head = await writer.AppendAsync(head, [new byte[length]], Cancel);
            await waiting;
            await using NpgsqlConnection session = await database.OpenConnectionAsync(Cancel);
            await using NpgsqlTransaction transaction = await session.BeginTransactionAsync(Cancel);
            await using NpgsqlCommand block = new("LOCK walrus_ledger.record", session);
            if (locksTable)
                await block.ExecuteNonQueryAsync(Cancel);
            Assert.Equal(length, (await follower.ReadSomeAsync(head - 1, Cancel).SingleAsync(Cancel)).Bytes.Length);
        }
    }

    [Fact]
    public async Task Records_in_notifications_from_other_roles_are_ignored()
    {
        string connection = await server.CreateDatabaseAsync("announced_roles");
        await using var own = NpgsqlDataSource.Create(connection);
        await using (NpgsqlCommand create = own.CreateCommand("CREATE ROLE announced_stranger LOGIN"))
            await create.ExecuteNonQueryAsync(Cancel);
        await using var stranger = NpgsqlDataSource.Create(
            new NpgsqlConnectionStringBuilder(connection) { Username = "announced_stranger" });
        AppendSignal heard = new();
        PostgresJournalOptions options = new() { PollInterval = TimeSpan.FromMilliseconds(20) };
        using PostgresPool pool = PostgresPool.Acquire(connection);
        await using PostgresNotices notices = new(pool.CreateSessions(), "LISTEN test", heard, options);

        await using NpgsqlConnection member = await own.OpenConnectionAsync(Cancel), other = await stranger.OpenConnectionAsync(Cancel);
        while (!notices.Records.Has(1))
            await NotifyAsync(member, "1 AQ==");
        for (int i = 0; i < 10; i++)
            await NotifyAsync(other, "2 Ag==");
        // Notifications arrive in order, so a record from the other role would have been cached first.
        while (!notices.Records.Has(2))
            await NotifyAsync(member, "2 Aw==");

        Assert.Equal([3], notices.Records.Take(2)!.Value.Bytes.ToArray());

        async Task NotifyAsync(NpgsqlConnection sender, string notice)
        {
            Task next = heard.Next;
            await using NpgsqlCommand notify = PostgresSchema.Command(sender, "SELECT pg_notify('test', $1)", notice);
            await notify.ExecuteNonQueryAsync(Cancel);
            await notices.WaitAsync(next, Cancel);
        }
    }
}
