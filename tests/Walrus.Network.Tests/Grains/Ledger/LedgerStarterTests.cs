using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Core.Messages;
using Walrus.Grains.Ledger;
using Walrus.Ledger.Founding;
using Walrus.Network.Support.Runtime.Replication;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.Ordering;
using Walrus.Runtime.Replication.Replica;
using Walrus.Support.Ledgers;
using Walrus.Support.Stores;

namespace Walrus.Network.Tests.Grains.Ledger;

/// <summary>Tests an idle network whose orderer is dead or frozen.</summary>
public sealed class LedgerStarterTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Stalled_orderer_is_reported_and_restarted_until_a_block_arrives()
    {
        await using HinderedJournal journal = new();
        LedgerFounding founding = new(SmallNetwork.Found(new KeyRing(folder: null, seed: 9)), new BlsAggregateVerifier());
        NetworkClock clock = new(TimeProvider.System, DateTimeOffset.UtcNow);
        Warnings warnings = new();
        using LedgerReplica replica = new(journal, founding, clock, logger: warnings);
        await founding.FoundAsync(journal, Cancel);
        await replica.StartAsync(Cancel);
        CountingOrderer orderer = new();
        LedgerStarter job = new(orderer, replica, clock, new LedgerSequencerOptions { IdleBlock = TimeSpan.FromMilliseconds(20) });
        using JobRunner starter = new(job, registry: null, health: null, clock.Underlying, NullLogger.Instance);
        await starter.StartAsync(Cancel);
        await Until("another orderer was asked for", () => orderer.Starts > 3);
        Assert.Contains("no block came", replica.Trouble, StringComparison.Ordinal);
        await starter.StopAsync(Cancel);
        Assert.Single(warnings.Lines);
        await using (JournalWriter writer = await replica.LeadAsync(founding, Cancel))
        {
            var block = writer.Machine.Prepare([], (ulong)clock.GetUtcNow().ToUnixTimeMilliseconds());
            await writer.WriteAsync(block, movedTo: null, Cancel);
        }

        Assert.Null(replica.Trouble);
        Assert.Equal(2, warnings.Lines.Count);
        await replica.StopAsync(Cancel);
    }

    private sealed class CountingOrderer : ILedgerOrderer
    {
        private int _starts;

        public int Starts => Volatile.Read(ref _starts);

        public Task StartAsync(CancellationToken cancellation)
        {
            Interlocked.Increment(ref _starts);
            return Task.CompletedTask;
        }

        public Task<SubmissionReply> SubmitAsync(LedgerSubmission submission) => throw new NotSupportedException();

        public Task<long> AdvanceClockAsync(TimeSpan by) => throw new NotSupportedException();
    }
}
