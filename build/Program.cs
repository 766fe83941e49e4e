using System.CommandLine;
using Walrus.Pack;

Option<bool> release = new("--release")
{
    Description = "Builds a release: packages, archives that need no .NET, the Helm chart and checksums.",
};
Option<bool> noBuild = new("--no-build") { Description = "Packs the existing Release build." };
Option<DirectoryInfo> output = new("--output")
{
    Description = "The folder to write to; artifacts/packages, or artifacts/release with --release.",
    HelpName = "FOLDER",
};
Option<string[]> platform = new("--platform")
{
    Description = "Packs the walrus command, and precompiles the programs, only for this platform. Can be repeated.",
};
platform.AcceptOnlyFromAmong(Packages.Platforms);

Command command = new("pack", "Builds the NuGet and npm packages into a folder that works as a feed, and prints their version last.")
{
    release, noBuild, output, platform, new System.CommandLine.Help.HelpOption(),
};
command.SetAction(Run);
ParseResult parsed = command.Parse(args);
int code = parsed.Invoke();
return parsed.Errors.Count > 0 ? 2 : code;

int Run(ParseResult options)
{
    bool isRelease = options.GetValue(release);
    Checkout checkout = Checkout.Current;
    string folder = options.GetValue(output)?.FullName ?? checkout.PathOf("artifacts", isRelease ? "release" : "packages");
    string[] platforms = [.. (options.GetValue(platform) ?? []).Distinct()];
    try
    {
        Directory.CreateDirectory(folder);
        string version = isRelease ? Versions.Release : Versions.Development(checkout);
        if (isRelease)
            Versions.CheckRelease(checkout);

        Packages packages = new(checkout);
        if (!options.GetValue(noBuild))
            packages.Build();
        packages.Pack(folder, version, platforms);
        PrecompiledPackages precompiled = new(checkout, folder, version);
        string[] usualPlatforms = isRelease ? Release.DefaultPlatforms : PrecompiledPackages.LocalPlatforms;
        foreach (string target in platforms.Length > 0 ? platforms : usualPlatforms)
            precompiled.Add(target, isRequired: isRelease);
        NpmPackage.Pack(checkout, folder, version, isRequired: isRelease);
        if (isRelease)
            new Release(checkout, folder, version).Write(platforms);

        // The gallery sample reads this file.
        File.WriteAllText(Path.Combine(folder, "version"), version + "\n");
        Console.WriteLine(isRelease ? $"The release is in {folder}" : $"Packages are in {folder}");
        Console.WriteLine(version);
        return 0;
    }
    catch (Exception ex) when (ex is PackException or IOException or UnauthorizedAccessException)
    {
        Console.Error.WriteLine(ex.Message);
        return 1;
    }
}
