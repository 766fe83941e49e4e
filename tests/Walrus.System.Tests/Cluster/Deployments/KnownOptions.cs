using Walrus.Hosting.Options;

namespace Walrus.System.Tests.Cluster.Deployments;

/// <summary>Finds options in a deployment that the server does not recognize and that would prevent it from starting.</summary>
internal static class KnownOptions
{
    private const string Prefix = "Walrus__";

    public static IEnumerable<string> Missing(IEnumerable<string> arguments, IEnumerable<string> variables) =>
    [
        .. arguments.Where(static argument =>
            argument.StartsWith("--", StringComparison.Ordinal) && ServerOption.All.All(option => $"--{option.Name}" != argument)),
        .. variables.Where(static variable => variable.StartsWith(Prefix, StringComparison.Ordinal)
            && ServerOption.All.All(option => option.Key.Replace(":", "__", StringComparison.Ordinal) != variable)),
    ];
}
