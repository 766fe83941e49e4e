namespace Walrus.Pack;

/// <summary>Builds the npm tarball of the TypeScript client.</summary>
internal static class NpmPackage
{
    public static string FileName(string version) => $"walrus-cloud-client-{version}.tgz";

    /// <summary>
    /// Packs the client. If npm is missing and the package is optional, it is skipped, so that the other packages need only the .NET SDK.
    /// </summary>
    public static void Pack(Checkout checkout, string folder, string version, bool isRequired)
    {
        const string Advice = "Install Node.js 26 or later, with npm: https://nodejs.org";
        if (HasNpm())
            checkout.Node(checkout.PathOf("clients", "typescript", "scripts", "pack.js"), folder, version);
        else if (isRequired)
            throw new PackException($"A release includes the TypeScript client. {Advice}");
        else
            Console.Error.WriteLine($"Warning: the TypeScript client is left out. {Advice}");
    }

    private static bool HasNpm() => (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator)
        .Any(static folder => File.Exists(Path.Combine(folder, OperatingSystem.IsWindows() ? "npm.cmd" : "npm")));
}
