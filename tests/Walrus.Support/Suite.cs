using Xunit.v3;

namespace Walrus.Support;

/// <summary>
/// The suites of the campaign. Each runs alone, with <c>./test campaign NAME</c>, in up to 40 minutes on two cores.
/// The script reads their names from this file.
/// </summary>
public enum Suite
{
    /// <summary>The gate's properties with a new seed, and the codec on other processors. No test is marked with it.</summary>
    Seeds,

    /// <summary>Long runs of the simulators of consensus and of the ledger.</summary>
    Simulations,

    /// <summary>Networks in one process, over many epochs and under load.</summary>
    Epochs,

    /// <summary>Killed processes and damaged files.</summary>
    Crashes,

    /// <summary>A server on disks that fail, fill up and are mixed up, with new seeds for 20 minutes.</summary>
    Disks,

    /// <summary>Millions of blocks and names.</summary>
    Scale,

    /// <summary>The dashboard in every colour and size, and with a large network.</summary>
    Dashboard,

    /// <summary>Kubernetes, Compose, Aspire and key files.</summary>
    Deployments,

    /// <summary>A cluster that grows, replaces nodes, and keeps strangers out.</summary>
    Hosts,

    /// <summary>A cluster whose links are cut.</summary>
    Partitions,

    /// <summary>Independent operators that fail or lie.</summary>
    Operators,

    /// <summary>Independent operators under strangers who do their worst.</summary>
    Strangers,

    /// <summary>Rolling upgrades from every earlier release.</summary>
    Upgrades,

    /// <summary>Large folders, real web builds, and keeping over many epochs.</summary>
    Publishing,

    /// <summary>Proofs on two EVMs, the keeper under faults, and the NFT sample.</summary>
    Contracts,

    /// <summary>Real S3 clients and applications.</summary>
    S3Clients,

    /// <summary>S3 while processes are killed, and over many epochs.</summary>
    S3Faults,

    /// <summary>Restores after a loss or an intrusion.</summary>
    Backups,

    /// <summary>The NuGet packages, built from a fresh clone and used as the manual says.</summary>
    Packages,

    /// <summary>The archives of a release, also under Wine and qemu, and the public API.</summary>
    Release,
}

/// <summary>Takes a test or a class out of the gate, and into a suite.</summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
public sealed class SuiteAttribute(Suite suite) : Attribute, ITraitAttribute
{
    public Suite Suite => suite;

    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() =>
        [new("Category", "Campaign"), new("Suite", suite.ToString().ToLowerInvariant())];
}
