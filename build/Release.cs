using System.Formats.Tar;
using System.IO.Compression;
using System.Security.Cryptography;

namespace Walrus.Pack;

/// <summary>Writes the release files other than the packages: an archive for each platform, the Helm chart and the checksums.</summary>
internal sealed class Release(Checkout checkout, string folder, string version)
{
    private const UnixFileMode Readable = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead;
    private const UnixFileMode Executable = Readable | UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    public static readonly string[] DefaultPlatforms = ["linux-x64", "linux-arm64", "osx-arm64", "win-x64"];

    private static readonly string[] Executables = ["walrus", "Walrus.Server", "createdump"];

    public void Write(string[] platforms)
    {
        foreach (string platform in platforms.Length > 0 ? platforms : DefaultPlatforms)
            WriteArchive(platform);
        WriteTar(Path.Combine(folder, $"walrus-{version}.tgz"), "walrus", FilesOf(checkout.PathOf("deploy", "helm", "walrus")));
        WriteChecksums();
    }

    private void WriteArchive(string platform)
    {
        Console.WriteLine($"Compiling for {platform}");
        string staging = checkout.PathOf("artifacts", "publish", platform);
        if (Directory.Exists(staging))
            Directory.Delete(staging, recursive: true);
        string server = Publish("Walrus.Server", platform, staging), command = Publish("Walrus.Cli", platform, staging);
        string notices = Path.Combine(staging, "THIRD-PARTY-NOTICES.txt");
        File.WriteAllText(notices, Notices.Of(checkout, server, command));

        // The two programs share one copy of the runtime and of their libraries.
        Entry[] files =
        [
            .. FilesOf(server).Concat(FilesOf(command)).DistinctBy(file => file.Name).Where(file => Belongs(file.Name, platform)),
            new("LICENSE", checkout.PathOf("LICENSE")),
            new(Path.GetFileName(notices), notices),
        ];
        string name = $"walrus-{version}-{platform}";
        if (platform.StartsWith("win", StringComparison.Ordinal))
            WriteZip(Path.Combine(folder, name + ".zip"), name, files);
        else
            WriteTar(Path.Combine(folder, name + ".tar.gz"), name, files);
        Directory.Delete(staging, recursive: true);
    }

    private string Publish(string project, string platform, string staging)
    {
        string output = Path.Combine(staging, project);
        checkout.Dotnet(
            "publish", checkout.PathOf("src", project), "--runtime", platform, "--self-contained", "-p:PublishReadyToRun=true",
            $"-p:PublishDir={Checkout.Escape(output)}/");
        return output;
    }

    private static bool Belongs(string file, string platform) => file switch
    {
        "librocksdb-musl.so" or "librocksdb-jemalloc.so" => false,
        "walrus.service" => platform.StartsWith("linux", StringComparison.Ordinal),
        _ => Path.GetExtension(file) != ".xml",
    };

    private static IEnumerable<Entry> FilesOf(string root) =>
        from path in Directory.GetFiles(root, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
        select new Entry(Path.GetRelativePath(root, path).Replace('\\', '/'), path);

    /// <summary>Writes a tar archive. The Unix file modes are set explicitly, because files on Windows have none.</summary>
    private static void WriteTar(string archive, string root, IEnumerable<Entry> files)
    {
        using GZipStream gzip = new(File.Create(archive), CompressionLevel.Optimal);
        using TarWriter tar = new(gzip, TarEntryFormat.Ustar);
        foreach ((string name, string path) in files)
        {
            using FileStream content = File.OpenRead(path);
            UnixFileMode mode = Executables.Contains(name) ? Executable : Readable;
            tar.WriteEntry(new UstarTarEntry(TarEntryType.RegularFile, $"{root}/{name}") { DataStream = content, Mode = mode });
        }
    }

    private static void WriteZip(string archive, string root, IEnumerable<Entry> files)
    {
        using ZipArchive zip = new(File.Create(archive), ZipArchiveMode.Create);
        foreach ((string name, string path) in files)
            zip.CreateEntryFromFile(path, $"{root}/{name}");
    }

    /// <summary>Writes the checksums of this version's files, in the format of <c>sha256sum</c>.</summary>
    private void WriteChecksums()
    {
        string[] patterns = [$"*.{version}.nupkg", $"walrus-{version}-*", $"walrus-{version}.tgz", NpmPackage.FileName(version)];
        using StreamWriter sums = new(Path.Combine(folder, "SHA256SUMS")) { NewLine = "\n" };
        foreach (string path in patterns.SelectMany(pattern => Directory.GetFiles(folder, pattern)).Order(StringComparer.Ordinal))
        {
            using FileStream file = File.OpenRead(path);
            sums.WriteLine($"{Convert.ToHexStringLower(SHA256.HashData(file))}  {Path.GetFileName(path)}");
        }
    }

    private sealed record Entry(string Name, string Path);
}
