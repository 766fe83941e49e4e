using Orleans.Concurrency;

namespace Walrus.Runtime.Contracts;

/// <summary>
/// Controls one storage node, and runs on that node's silo. The grain key is the node's name. The development controls (stop, start and
/// inject) throw a <see cref="NotSupportedException"/> unless the process was started with them enabled.
/// </summary>
[Alias("walrus.node-control"), GrainInterfaceType("walrus.node-control")]
internal interface INodeControlGrain : IGrainWithStringKey
{
    /// <summary>Returns true if the node is serving requests, or false if it was stopped.</summary>
    [Alias("is-running")]
    Task<bool> IsRunningAsync();

    /// <summary>Stops the node from responding to requests. Its process keeps running.</summary>
    [Alias("stop")]
    Task StopAsync();

    /// <summary>Makes a stopped node respond to requests again.</summary>
    [Alias("start")]
    Task StartAsync();

    /// <summary>Injects a fault into the node's stored data or its responses.</summary>
    /// <param name="fault">The name of the fault. See the development controls.</param>
    /// <param name="rate">How often the fault occurs, from 0 to 1.</param>
    /// <param name="seed">The random seed that determines when and where the fault occurs.</param>
    [Alias("inject")]
    Task InjectAsync(string fault, double rate, int seed);

    /// <summary>Lets the node finish its current requests, and makes it reject new ones.</summary>
    [Alias("drain")]
    Task DrainAsync();

    /// <summary>Makes a drained node accept requests again.</summary>
    [Alias("resume")]
    Task ResumeAsync();

    /// <summary>
    /// Scrubs the node's whole store, now or after the current scrub. Throws <see cref="NotSupportedException"/> while the node is drained.
    /// </summary>
    [Alias("scrub")]
    Task ScrubAsync();

    /// <summary>Rehearses a storage challenge on the node's current data.</summary>
    [Alias("rehearse"), AlwaysInterleave, ResponseTimeout("00:10:00")]
    Task<RehearsalReport> RehearseAsync();

    /// <summary>Returns the state of the node's scrub.</summary>
    [Alias("read-scrub")]
    Task<ScrubState> ReadScrubAsync();
}
