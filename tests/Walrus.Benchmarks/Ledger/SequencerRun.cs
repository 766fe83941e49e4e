using System.Diagnostics;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Core.Messages;
using Walrus.Hosting.Stores;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.Ordering;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Journals;
using Walrus.Support.Stores;

namespace Walrus.Benchmarks.Ledger;

/// <summary>
/// Runs the real orderer on a local journal with fsync, with its state on disk. It can also replay each block, as it does when nodes sign
/// in the same process.
/// </summary>
internal sealed class SequencerRun : IAsyncDisposable
{
    private readonly LocalLedgerJournal _journal;
    private readonly LedgerReplica _replica;
    private readonly StateFolder _state;
    private readonly LedgerSequencer _sequencer;

    private SequencerRun(LocalLedgerJournal journal, LedgerReplica replica, StateFolder state, LedgerSequencer sequencer) =>
        (_journal, _replica, _state, _sequencer) = (journal, replica, state, sequencer);

    public static async Task<SequencerRun> StartAsync(BenchmarkNetwork network, string folder, bool replays)
    {
        LocalLedgerJournal journal = new(folder);
        LedgerFounding founding = new(network.Genesis, new RememberingAggregateVerifier(new BlsAggregateVerifier()));
        NetworkClock clock = new(TimeProvider.System);
        StateFolder state = new(Path.Combine(folder, "state"), isExpected: false);
        LedgerReplica replica = new(journal, founding, clock, new MemoryLedgerSnapshots()) { ReplaysOwnBlocks = replays };
        replica.UseStore(state);
        await replica.StartAsync(CancellationToken.None);
        LedgerSequencer sequencer = await LedgerSequencer.StartAsync(
            founding, replica, clock, new LedgerSequencerOptions(), NullLogger.Instance, CancellationToken.None);
        return new SequencerRun(journal, replica, state, sequencer);
    }

    /// <summary>Keeps <paramref name="inFlight"/> transactions in flight until all are durable and the replica has applied them.</summary>
    public async Task<Cost> SaturateAsync(byte[][] load, int inFlight)
    {
        CostMeter meter = CostMeter.Start();
        int next = -1;
        await Task.WhenAll(Enumerable.Range(0, inFlight).Select(async _ =>
        {
            for (int index = Interlocked.Increment(ref next); index < load.Length; index = Interlocked.Increment(ref next))
                RequireDone(await _sequencer.SubmitAsync(load[index]));
        }));
        await _replica.WaitForPositionAsync(_sequencer.Head);
        return meter.Stop();
    }

    /// <summary>
    /// Submits transactions at a fixed rate without waiting for replies. Returns their latencies, measured from their scheduled times.
    /// </summary>
    public async Task<TimeSpan[]> PaceAsync(byte[][] load, int perSecond)
    {
        TimeSpan[] latencies = new TimeSpan[load.Length];
        List<Task> answers = new(load.Length);
        using PeriodicTimer tick = new(TimeSpan.FromMilliseconds(1));
        long started = Stopwatch.GetTimestamp();
        while (answers.Count < load.Length)
        {
            await tick.WaitForNextTickAsync();
            int due = (int)Math.Min(load.Length, Stopwatch.GetElapsedTime(started).TotalSeconds * perSecond);
            while (answers.Count < due)
            {
                int index = answers.Count;
                answers.Add(AnswerAsync(index, started + (long)((double)index / perSecond * Stopwatch.Frequency)));
            }
        }

        await Task.WhenAll(answers);
        Array.Sort(latencies);
        return latencies;

        async Task AnswerAsync(int index, long dueAt)
        {
            RequireDone(await _sequencer.SubmitAsync(load[index]));
            latencies[index] = Stopwatch.GetElapsedTime(dueAt);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _sequencer.DisposeAsync();
        await _replica.StopAsync(CancellationToken.None);
        _replica.Dispose();
        _state.Dispose();
        await _journal.DisposeAsync();
    }

    private static void RequireDone(SubmissionReply reply)
    {
        if (reply.Refusal is { } refusal)
            throw new InvalidOperationException($"A transaction of the load was refused: {refusal}.");
    }
}
