namespace Walrus.Architecture.Tests;

/// <summary>Assertions that report all violations of a rule at once.</summary>
internal static class Findings
{
    /// <summary>Fails if there are any findings, and lists one per line.</summary>
    public static void None(string rule, IEnumerable<string> findings)
    {
        string[] found = [.. findings];
        if (found.Length > 0)
            Assert.Fail($"{rule}:{Environment.NewLine}{string.Join(Environment.NewLine, found)}");
    }
}
