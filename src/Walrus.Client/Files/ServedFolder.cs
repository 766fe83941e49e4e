namespace Walrus.Client.Files;

/// <summary>The data folder of <c>walrus serve</c>. The server writes files here that tell other commands how to reach it.</summary>
internal sealed record ServedFolder(string Root)
{
    /// <summary>
    /// The name of the settings file. The file is in the keys folder, so it is included when the keys are backed up or copied to the sliver
    /// disks.
    /// </summary>
    public const string SettingsName = "serve.json";

    public const string SystemRoot = "/var/lib/walrus";

    // The default data folder of servers that are not started by walrus serve.
    private const string LocalRoot = "data";

    private const string DataVariable = "Walrus__Data";

    /// <summary>The folder that <c>walrus serve</c> uses without <c>--data</c>. In the image, it may be on a volume.</summary>
    public static ServedFolder Default =>
        OfUser is var own && own.HasSettings ? own : FindOnVolume(static folder => folder.HasSettings) ?? own;

    /// <summary>The default folder of this user on this machine.</summary>
    public static ServedFolder OfUser
    {
        get
        {
            string applications =
                Environment.GetFolderPath(Environment.SpecialFolder.LocalApplicationData, Environment.SpecialFolderOption.DoNotVerify);
            ServedFolder own = new(Path.GetFullPath(Path.Combine(applications, "walrus", "server")));
            bool isOfSystem = OperatingSystem.IsLinux() && (Environment.IsPrivilegedProcess || Directory.Exists(SystemRoot));
            return isOfSystem && !own.HasSettings ? new ServedFolder(SystemRoot) : own;
        }
    }

    /// <summary>Whether <c>./data</c> belongs to a server. Commands then prefer it to <see cref="Default"/>.</summary>
    public static bool IsLocalRootUsed => Path.Exists(Path.Combine(LocalRoot, "keys")) || Path.Exists(Path.Combine(LocalRoot, "s3.env"));

    /// <summary>The data folder that commands use without <c>--data</c>, whichever way its server was started. It may not exist.</summary>
    public static string Implied =>
        IsLocalRootUsed ? LocalRoot
        : Environment.GetEnvironmentVariable(DataVariable)?.Trim() is { } given && Directory.Exists(given) ? given
        : Default is { HasSettings: true } served ? served.Root
        : FindOnVolume(static folder => File.Exists(folder.AddressFile))?.Root ?? LocalRoot;

    public string KeysFolder => Path.Combine(Root, "keys");

    public string SettingsFile => Path.Combine(KeysFolder, SettingsName);

    public string AddressFile => Path.Combine(Root, "serve.env");

    public string LinkFile => Path.Combine(Root, "dashboard-link");

    /// <summary>The self-signed certificate, if the server has one.</summary>
    public string CertificateFile => Path.Combine(Root, "tls", "cert.pem");

    /// <summary>The authority that has signed it. A certificate from release 1.4 has none.</summary>
    public string AuthorityFile => Path.Combine(Root, "tls", "authority.pem");

    public string CertificateKeyFile => Path.Combine(Root, "tls", "key.pem");

    public bool HasSettings => File.Exists(SettingsFile);

    /// <summary>
    /// Returns the data folder that a command should use, or null if <c>walrus serve</c> has not initialized that folder. In the image,
    /// the folder of any server that has recorded its addresses will do.
    /// </summary>
    /// <param name="data">The value of <c>--data</c>, or null if it was not given.</param>
    public static ServedFolder? Find(string? data)
    {
        ServedFolder folder = new(Path.GetFullPath(data ?? Implied));
        return folder.HasSettings || (ImageContainer.IsRunning && File.Exists(folder.AddressFile)) ? folder : null;
    }

    /// <summary>
    /// Returns the addresses that the server recorded when it last started, or null if it has not started in this folder.
    /// </summary>
    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    public ServedAddresses? FindAddresses()
    {
        if (!File.Exists(AddressFile))
            return null;
        return ServedAddresses.TryParse(File.ReadAllText(AddressFile))
            ?? throw new InvalidDataException($"{AddressFile} is damaged. The server writes it again when it starts.");
    }

    /// <summary>In the image, returns the only matching folder on the container's volumes, or else null.</summary>
    private static ServedFolder? FindOnVolume(Func<ServedFolder, bool> matches) =>
        ImageContainer.IsRunning
            && ImageContainer.ListDataFolders().Select(static root => new ServedFolder(root)).Where(matches).ToArray() is [var only]
            ? only
            : null;
}
