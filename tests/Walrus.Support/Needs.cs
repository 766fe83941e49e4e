using Xunit.v3;

namespace Walrus.Support;

/// <summary>The tools that a test may need besides the .NET SDK. <c>tests/scripts/install.sh</c> shows how each is installed.</summary>
public enum Tool
{
    /// <summary>bash, curl, openssl, git, jq and the usual Unix commands.</summary>
    Shell,

    /// <summary>The test runs as root.</summary>
    Root,

    /// <summary>ext4 file systems on loop devices. A test that requires these must also require <see cref="Root"/>.</summary>
    Ext4,

    /// <summary>XFS file systems on loop devices. The test runs as root.</summary>
    Xfs,

    /// <summary>Hosts in network namespaces. The test runs as root.</summary>
    Hosts,

    /// <summary>Docker, Kubernetes and the Aspire CLI, in the namespaces of <c>tests/lab</c>. The test runs as root.</summary>
    Containers,

    /// <summary>Delays on the links between hosts.</summary>
    SlowLinks,

    /// <summary>Debian's AWS CLI, boto3, rclone and restic.</summary>
    S3Clients,

    /// <summary>The latest S3 clients and SDKs.</summary>
    LatestS3Clients,

    /// <summary>DuckDB, Zarr and fsspec.</summary>
    Datasets,

    /// <summary>Wine and qemu.</summary>
    Emulators,

    Anvil,
    Azurite,
    Chromium,
    Compose,
    Faketime,
    Helm,
    Kubernetes,
    Litestream,
    Minio,
    Nginx,
    Node,
    OpenIdProvider,
    Patroni,
    PgBackRest,
    PgBouncer,
    Postgres,
    Promtool,
    Python,
    Redis,
    Systemd,
    Tcpdump,
    TypeScript,
    Vite,

    /// <summary>Netlify's matcher for redirect rules.</summary>
    NetlifyRedirector,
    Hardhat,

    /// <summary>Next.js, Astro and SvelteKit.</summary>
    Frameworks,

    /// <summary>The Aspire CLI.</summary>
    Aspire,

    /// <summary>The CLI of Aspire 17, without which its AppHosts do not build.</summary>
    Aspire17,

    /// <summary>A container registry.</summary>
    Registry,
}

/// <summary>
/// Declares the external tools that a test needs. <c>dotnet test</c> excludes tests with this trait, and the gate runs exactly those tests.
/// </summary>
[AttributeUsage(AttributeTargets.Assembly | AttributeTargets.Class | AttributeTargets.Method)]
public sealed class NeedsAttribute(params Tool[] tools) : Attribute, ITraitAttribute
{
    public IReadOnlyList<Tool> Tools => tools;

    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() =>
        [.. tools.Select(static tool => KeyValuePair.Create(Needs.Trait, $"{tool}"))];
}

/// <summary>Marks a test that needs signals, links or <c>/proc</c>. On other systems, <c>dotnet test</c> excludes it.</summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
public sealed class LinuxOnlyAttribute : Attribute, ITraitAttribute
{
    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [new("Platform", "Linux")];
}

internal static class Needs
{
    /// <summary>The trait name. To mark one row of a theory, use <c>Traits = [Needs.Trait, nameof(Tool.Postgres)]</c>.</summary>
    public const string Trait = "Needs";

    /// <summary>Fails a gate test that uses a tool without declaring it, even if the tool is installed.</summary>
    public static void Check(Tool tool)
    {
        ITestContext context = TestContext.Current;
        var traits = context.Test?.Traits ?? context.TestClass?.Traits;
        if (traits is null || traits.ContainsKey(nameof(Suite)))
            return;
        bool isDeclared = traits.GetValueOrDefault(Trait)?.Contains($"{tool}") == true;
        Assert.True(isDeclared, $"This test uses {tool}. Mark it with [Needs(Tool.{tool})].");
    }
}
