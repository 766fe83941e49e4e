using System.Collections.Immutable;
using Npgsql;
using Walrus.Core.Bcs;
using Walrus.Core.Messages;
using Walrus.Ledger;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Journals;
using Walrus.Ledger.Objects;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Postgres.Journals;
using Walrus.Support.Ledgers;
using Walrus.Support.Servers;

namespace Walrus.System.Tests.StorageServers.Journals;

/// <summary>
/// Gives a follower a block whose certificate has a fake signature. It passes only if the follower skips the pairing, which it may do only
/// for a writer that has the cluster's key.
/// </summary>
[Needs(Tool.Postgres)]
public sealed class SignatureVoucherTests(PostgresServer server)
{
    private static readonly byte[] ClusterKey = Make.Bytes(1).ToArray();

    private readonly TestLedger _ledger = new();
    private readonly CountingVerifier _pairings = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_follower_skips_the_pairing_that_its_orderer_vouches_for()
    {
        await FollowAsync("vouchers_own", ClusterKey, replica => replica.WaitForPositionAsync(_ledger.Blocks.Count + 1, Test));

        Assert.Equal(0, _pairings.Count);
    }

    [Fact]
    public async Task A_block_that_was_written_straight_into_the_database_is_verified_and_refused()
    {
        await FollowAsync("vouchers_forged", Make.Bytes(2).ToArray(), async replica =>
        {
            await Assert.ThrowsAsync<LedgerDivergedException>(() => replica.WaitForPositionAsync(_ledger.Blocks.Count + 1, Test));
            Assert.Equal(_ledger.Blocks.Count, replica.Position);
        });

        Assert.Equal(1, _pairings.Count);
    }

    [Fact]
    public void A_remark_survives_records_that_are_too_large_and_does_not_hide_those_that_fit()
    {
        byte[] remark = new byte[IAppendRemarks.MaxLength];
        foreach (int length in new[] { 1, 4_800, 5_000, 100_000 })
        {
            string notice = AnnouncedRecords.ToNotice(long.MaxValue - 1, [new byte[length]], remark);
            AnnouncedRecords announced = new();
            announced.Add(notice);

            Assert.InRange(notice.Length, 0, 7_999);
            Assert.Equal(remark, AnnouncedRecords.RemarkOf(notice));
            Assert.Equal(length < 5_000, announced.Has(long.MaxValue - 1));
        }
    }

    /// <summary>Writes a ledger with one certified blob, and has a follower execute it after the writer's vouchers have arrived.</summary>
    private async Task FollowAsync(string database, byte[] writersKey, Func<LedgerReplica, Task> check)
    {
        string connection = await server.CreateDatabaseAsync(database);
        SignatureVouchers sent = new(writersKey), heard = new(ClusterKey);
        Listener listener = new(heard);
        await using PostgresLedgerJournal writer = new(connection, new() { Remarks = sent });
        await using PostgresLedgerJournal follower = new(connection, new() { Remarks = listener });
        await writer.AcquireWriterAsync(Test);
        ValueTask appended = follower.WaitForAppendAsync(0, Test);
        await Until("the follower listens", () => IsListeningAsync(connection));

        BlobObject blob = _ledger.Register(_ledger.Developer, root: 1);
        CertifyBlob certification = _ledger.Certification(blob);
        _ledger.Ok(_ledger.Developer, certification);
        new CertificateVerifier(new RememberingAggregateVerifier(new FakeBls()) { Vouchers = sent })
            .Verify(certification.Certificate, _ledger.Machine.CurrentCommittee.Certifying, IntentType.StorageConfirmation);
        IEnumerable<JournalEntry> blocks = _ledger.Blocks.Select(static block => new JournalEntry.Appended(block));
        JournalEntry[] entries = [new JournalEntry.Founding(_ledger.Machine.Genesis), .. blocks];
        await writer.AppendAsync(0, [.. entries.Select(static entry => (ReadOnlyMemory<byte>)BcsFormat.ToBytes(entry))], Test);
        await Task.WhenAll(appended.AsTask(), listener.Heard.Task.WaitAsync(Test));

        LedgerFounding founding = new(_ledger.Machine.Genesis, new RememberingAggregateVerifier(_pairings) { Vouchers = heard })
        {
            Options = new LedgerOptions { Possession = new FakeBls() },
        };
        using LedgerReplica replica = new(follower, founding, new NetworkClock(TimeProvider.System));
        await replica.StartAsync(Test);
        await check(replica);
        await replica.StopAsync(Test);
    }

    private static async Task<bool> IsListeningAsync(string connection)
    {
        await using var database = NpgsqlDataSource.Create(connection);
        await using NpgsqlCommand count = database.CreateCommand(
            "SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND state = 'idle' AND query LIKE 'LISTEN%'");
        return await count.ExecuteScalarAsync(Test) is 1L;
    }

    private sealed class Listener(SignatureVouchers vouchers) : IAppendRemarks
    {
        public TaskCompletionSource Heard { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public byte[] Take() => vouchers.Take();

        public void Hear(ReadOnlySpan<byte> remark)
        {
            vouchers.Hear(remark);
            if (!remark.IsEmpty)
                Heard.TrySetResult();
        }
    }

    private sealed class CountingVerifier : IAggregateVerifier
    {
        public int Count { get; private set; }

        public bool IsSignedBy(
            CertifyingCommittee committee, ImmutableArray<ushort> signers, ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature)
        {
            Count++;
            return new BlsAggregateVerifier().IsSignedBy(committee, signers, message, signature);
        }
    }
}
