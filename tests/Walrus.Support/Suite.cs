using Xunit.v3;

namespace Walrus.Support;

/// <summary>
/// The suites of long-running tests. Each suite runs separately with <c>./test campaign NAME</c>, and takes up to 40 minutes on two cores.
/// The script reads the suite names from this file.
/// </summary>
public enum Suite
{
    /// <summary>
    /// Runs the regular property tests with a new seed, and the codec on other processors. No test is marked with this value.
    /// </summary>
    Seeds,

    /// <summary>Long runs of the consensus and ledger simulators.</summary>
    Simulations,

    /// <summary>Tests of in-process networks over many epochs and under load.</summary>
    Epochs,

    /// <summary>Tests that kill processes and corrupt files.</summary>
    Crashes,

    /// <summary>
    /// Runs the disk simulation with random seeds for 20 minutes. Disks fail, lag, fill up, stay dead for weeks and are swapped. The
    /// clock leaps, and the power fails.
    /// </summary>
    Disks,

    /// <summary>Tests with millions of ledger blocks and S3 names.</summary>
    Scale,

    /// <summary>Tests of the dashboard in every color scheme and window size, and with a large network.</summary>
    Dashboard,

    /// <summary>Tests of Kubernetes, Compose and Aspire deployments, and of key files.</summary>
    Deployments,

    /// <summary>Runs the manual's commands against a real Docker engine and a real Kubernetes. It needs root and cgroup v1.</summary>
    Containers,

    /// <summary>Tests of a cluster that grows, replaces nodes and rejects unauthorized peers.</summary>
    Hosts,

    /// <summary>Tests of a cluster under network partitions.</summary>
    Partitions,

    /// <summary>Tests a cluster on three members of Patroni, whose primary is switched over, killed and frozen.</summary>
    Failovers,

    /// <summary>Tests with independent operators that fail or act dishonestly.</summary>
    Operators,

    /// <summary>Tests of independent operators under attack by outsiders.</summary>
    Strangers,

    /// <summary>Rolling upgrades from the last release, its clients, and the refusal to run beside an older one.</summary>
    Upgrades,

    /// <summary>Tests that publish large folders and real web builds, and renew them over many epochs.</summary>
    Publishing,

    /// <summary>Tests of proofs on two EVMs, the keeper under faults, and the NFT sample.</summary>
    Contracts,

    /// <summary>Tests with real S3 clients and applications.</summary>
    S3Clients,

    /// <summary>Tests of S3 while processes are killed, and over many epochs.</summary>
    S3Faults,

    /// <summary>Tests of compact buckets through conversions, restarts and upgrades, and of the space that real tools take.</summary>
    Compact,

    /// <summary>Tests that restore a backup after data loss or an intrusion.</summary>
    Backups,

    /// <summary>
    /// Runs the S3 simulation with random seeds for 20 minutes. The simulation fills, kills and restores servers that have little space.
    /// </summary>
    Space,

    /// <summary>Builds the NuGet packages from a fresh clone, and uses them as the documentation describes.</summary>
    Packages,

    /// <summary>Tests of the release archives, including runs under Wine and qemu.</summary>
    Release,
}

/// <summary>Excludes a test or class from the regular test run, and assigns it to a suite.</summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
public sealed class SuiteAttribute(Suite suite) : Attribute, ITraitAttribute
{
    public Suite Suite => suite;

    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() =>
        [new("Category", "Campaign"), new("Suite", suite.ToString().ToLowerInvariant())];
}
