using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Walrus.Runtime.Operations.Time;

namespace Walrus.Runtime.Operations.Health;

/// <summary>
/// Lets the processes of a cluster tell each other what they have seen in their database. After a failover, one process may be the only one
/// that knows of the last commits. Nothing here uses the database.
/// </summary>
internal sealed partial class Witnesses(ISiloStatusOracle silos, IGrainFactory grains, NetworkClock clock, ILogger<Witnesses> logger)
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(3);

    private readonly ConcurrentDictionary<string, Func<string, Task<string?>>> _subjects = [];

    /// <summary>Makes this process answer questions on a subject. The callback gets what the asking process knows.</summary>
    public void Offer(string subject, Func<string, Task<string?>> answer) => _subjects[subject] = answer;

    public Task<string?> AnswerAsync(string subject, string theirs) =>
        _subjects.TryGetValue(subject, out Func<string, Task<string?>>? answer) ? answer(theirs) : Task.FromResult<string?>(null);

    /// <summary>Asks all other processes, and waits up to three seconds. A later answer still reaches the callback.</summary>
    public async Task AskAsync(string subject, string own, Action<string> hear)
    {
        IEnumerable<SiloAddress> others = silos.GetApproximateSiloStatuses(onlyActive: true).Keys.Except([silos.SiloAddress]);
        await Task.WhenAll(others.Select(AskOneAsync)).WaitAsync(Limit, clock.Underlying)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        async Task AskOneAsync(SiloAddress silo)
        {
            try
            {
                if (await grains.GetGrain<IWitnessGrain>(silo.ToParsableString()).TellAsync(subject, own) is { } answer)
                    hear(answer);
            }
            catch (Exception exception)
            {
                // The process is gone. One that returns asks the others itself.
                LogUnanswered(logger, silo.Endpoint, exception.Message);
            }
        }
    }

    [LoggerMessage(1, LogLevel.Debug, "The process at {Address} has not said what it has seen in the database. {Cause}")]
    private static partial void LogUnanswered(ILogger logger, System.Net.IPEndPoint address, string cause);
}

/// <summary>Answers for the <see cref="Witnesses"/> of one process. The grain key is the address of its silo.</summary>
[Alias("walrus.witness"), GrainInterfaceType("walrus.witness")]
internal interface IWitnessGrain : IGrainWithStringKey
{
    /// <summary>Returns null if the process knows nothing about the subject.</summary>
    [Alias("tell")]
    Task<string?> TellAsync(string subject, string theirs);
}
