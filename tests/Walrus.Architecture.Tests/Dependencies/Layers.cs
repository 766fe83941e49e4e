namespace Walrus.Architecture.Tests.Dependencies;

/// <summary>Lists the projects that each project may reference directly. Their transitive references are also allowed.</summary>
internal static class Layers
{
    private static readonly Dictionary<string, string[]> Direct = new()
    {
        ["Walrus.Core"] = [],
        ["Walrus.Consensus"] = [],
        ["Walrus.Ledger"] = ["Walrus.Core"],
        ["Walrus.Ledger.Generators"] = [],
        ["Walrus.Storage"] = ["Walrus.Ledger"],
        ["Walrus.Storage.Azure"] = ["Walrus.Storage"],
        ["Walrus.Client"] = ["Walrus.Ledger"],
        ["Walrus.Sdk"] = ["Walrus.Client"],
        ["Walrus.Aspire.Client"] = ["Walrus.Sdk"],
        ["Walrus.Aspire.Hosting"] = ["Walrus.Sdk"],
        ["Walrus.Aspire.S3"] = ["Walrus.Aspire.Client"],
        ["Walrus.Cli"] = ["Walrus.Sdk", "Walrus.Evm", "Walrus.Storage"],
        ["Walrus.Evm"] = ["Walrus.Client"],
        ["Walrus.Runtime"] = ["Walrus.Storage", "Walrus.Client", "Walrus.Consensus"],
        ["Walrus.Grains"] = ["Walrus.Runtime"],
        ["Walrus.Node"] = ["Walrus.Grains"],
        ["Walrus.Gateway"] = ["Walrus.Grains", "Walrus.Evm", "ServiceDefaults"],
        ["Walrus.S3"] = ["Walrus.Gateway"],
        ["Walrus.Dashboard"] = ["Walrus.Grains", "Walrus.Evm", "ServiceDefaults"],
        ["ServiceDefaults"] = [],
        ["Walrus.Hosting"] = ["Walrus.Node", "Walrus.S3", "Walrus.Dashboard", "Walrus.Storage.Azure"],
        ["Walrus.Server"] = ["Walrus.Hosting"],
        ["Walrus.Testing.S3"] = ["Walrus.Testing"],
        ["Walrus.Testing"] = ["Walrus.Hosting", "Walrus.Sdk"],
        ["Pack"] = [],
        ["AppHost"] = ["Walrus.Server", "Walrus.Aspire.Hosting"],
    };

    /// <summary>The executable projects. Only AppHost and tests, which start them, may reference them.</summary>
    public static IReadOnlyList<string> Hosts { get; } = ["AppHost", "Walrus.Cli", "Walrus.Server"];

    /// <summary>The frameworks that each project must not reference, as assembly name prefixes.</summary>
    public static IReadOnlyDictionary<string, string[]> Forbidden { get; } = new Dictionary<string, string[]>
    {
        ["Walrus.Core"] = ["Microsoft.AspNetCore", "Microsoft.Extensions", "Orleans"],
        ["Walrus.Ledger"] = ["Microsoft.AspNetCore", "Microsoft.Extensions", "Orleans"],
        ["Walrus.Storage"] = ["Microsoft.AspNetCore", "Orleans", "Azure"],
        ["Walrus.Storage.Azure"] = ["Microsoft.AspNetCore", "Orleans"],
        ["Walrus.Client"] = ["Microsoft.AspNetCore", "Orleans", "Nethereum"],
        ["Walrus.Evm"] = ["Microsoft.AspNetCore", "Orleans"],
        ["Walrus.Grains"] = ["Microsoft.AspNetCore"],
    };

    public static bool Knows(string project) => Direct.ContainsKey(project);

    /// <summary>Returns all projects that a project may reference, directly or transitively.</summary>
    public static IReadOnlySet<string> Reachable(string project)
    {
        HashSet<string> reachable = [];
        Stack<string> open = new(Direct[project]);
        while (open.TryPop(out string? next))
        {
            if (!reachable.Add(next))
                continue;
            foreach (string further in Direct[next])
                open.Push(further);
        }
        return reachable;
    }
}
