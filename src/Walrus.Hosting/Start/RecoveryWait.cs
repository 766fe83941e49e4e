using Walrus.Client.Text;
using Walrus.Hosting.Options;
using Walrus.Hosting.Stores;
using Walrus.Storage.Postgres.Recovery;

namespace Walrus.Hosting.Start;

/// <summary>
/// Makes a starting host of a cluster wait while its database is empty, older or being recovered. It must not exit, because
/// <c>walrus cluster recover</c> needs its copy of the ledger. It goes on by itself when the database is right.
/// </summary>
internal sealed class RecoveryWait(TimeProvider time, TextWriter console)
{
    public const string Unfinished =
        "The cluster's database is being recovered. If `walrus cluster recover` was interrupted, run it again.";

    private const string Advice = "This host waits for the right database. If that is lost, run `walrus cluster recover`.";

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1), Reminder = TimeSpan.FromMinutes(1);

    private (string? Line, long At) _printed;

    /// <summary>Does what <see cref="StartSteps.RunAsync"/> does, as soon as the database allows it.</summary>
    public async Task<StartPlan> StartAsync(ServerOptions options, CancellationToken cancellationToken)
    {
        if (options.RecoveryConnection is not { } database)
            return await StartSteps.RunAsync(options, time, cancellationToken);

        using RecoveryBoard board = new(database, time);
        await using LossSignal signal = new(database);
        RecoveryParticipant participant = new(options, board);
        while (true)
        {
            (RecoveryState? state, HostCall? call) = await board.ReadAsync(cancellationToken);
            if (state is { HoldsProcesses: true } && await WasGivenUpAsync(options, state, cancellationToken))
            {
                await board.ReplaceAsync(state, next: null, cancellationToken);
                continue;
            }

            StartPlan? plan = state is { HoldsProcesses: true } ? null : await StartSteps.TryRunAsync(options, time, cancellationToken);
            if (plan?.Refusal is { } refusal && plan.LostByDatabase is null)
                throw new OptionException(refusal);
            string? loss = plan?.LostByDatabase;
            await (loss is null ? signal.LowerAsync() : signal.RaiseAsync(cancellationToken));
            if (plan is not null && loss is null)
            {
                if (options.LedgerWasRestored || !await board.IsLossSignaledAsync(cancellationToken))
                    return plan with { Recovery = state };
                loss = LossSignal.Meaning;
            }

            await PrintAsync(loss is null ? Unfinished : $"{loss} {Advice}");
            if (call is not null && participant.IsDue(call))
                await participant.AnswerAsync(call, new ParticipantState(IsRunning: false, loss), cancellationToken);
            await Task.Delay(Pause, time, cancellationToken);
        }
    }

    /// <summary>Returns whether the operator has restored the ledger in another way since this recovery began.</summary>
    private static async Task<bool> WasGivenUpAsync(ServerOptions options, RecoveryState state, CancellationToken cancellationToken) =>
        LedgerStore.Of(options) is { } store && await store.FindFinishedRestoreAsync(cancellationToken) > state.Date;

    private async Task PrintAsync(string line)
    {
        if (line == _printed.Line && time.GetElapsedTime(_printed.At) < Reminder)
            return;
        _printed = (line, time.GetTimestamp());
        await console.WriteLineAsync(line.Visible());
    }
}
