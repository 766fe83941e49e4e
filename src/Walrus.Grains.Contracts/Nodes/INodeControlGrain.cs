using Orleans.Concurrency;

namespace Walrus.Grains.Contracts.Nodes;

/// <summary>
/// Controls of one storage node, on the silo of that node; the key is the node's name. Those for development (stop, start, inject) are
/// refused with a <see cref="NotSupportedException"/> where the process was not started for it.
/// </summary>
[Alias("walrus.node-control")]
public interface INodeControlGrain : IGrainWithStringKey
{
    /// <summary>Whether the node answers, or was stopped.</summary>
    [Alias("is-running")]
    Task<bool> IsRunningAsync();

    /// <summary>The node answers nothing from now on; its process keeps running.</summary>
    [Alias("stop")]
    Task StopAsync();

    /// <summary>The node answers again.</summary>
    [Alias("start")]
    Task StartAsync();

    /// <summary>Damages what the node stores, or how it answers.</summary>
    /// <param name="fault">See the development controls.</param>
    /// <param name="rate">How often, from 0 to 1.</param>
    /// <param name="seed">Draws when and where.</param>
    [Alias("inject")]
    Task InjectAsync(string fault, double rate, int seed);

    /// <summary>The node finishes the requests that it has, and takes no more.</summary>
    [Alias("drain")]
    Task DrainAsync();

    /// <summary>A drained node takes requests again.</summary>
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

    /// <summary>How far it is in that.</summary>
    [Alias("read-scrub")]
    Task<ScrubState> ReadScrubAsync();
}
