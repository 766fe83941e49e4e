using System.Text.Json;
using System.Text.Json.Serialization;
using Walrus.Client.Files;
using Walrus.Client.Text;
using Walrus.Hosting.Files;
using Walrus.Hosting.Options;
using Walrus.S3;

namespace Walrus.Hosting.Serving;

/// <summary>The settings that <c>walrus serve</c> saves in its data folder. They may contain secrets.</summary>
/// <remarks>
/// They are saved in the key folder, so backups and the disks' shares of the keys include them, and a recovered server starts as before.
/// </remarks>
/// <param name="Disks">The full paths of the disks.</param>
/// <param name="Options">The server options that the operator has given, by their names without dashes.</param>
internal sealed record ServeSettings(string[] Disks, SortedDictionary<string, string> Options)
{
    private static readonly JsonSerializerOptions Format = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    /// <summary>
    /// The certificate that was generated for <c>--self-signed</c>. It is saved with the settings, so that a recovered server has the same
    /// certificate and applications still trust that server.
    /// </summary>
    public SelfSignedCertificate? SelfSigned { get; init; }

    /// <summary>The authority that <c>--tls-cert</c> has displaced. Applications may still trust it when the operator goes back.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public SelfSignedCertificate? UnusedAuthority { get; init; }

    /// <summary>The release that founded the server, or null for 1.4.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? FoundedBy { get; init; }

    /// <summary>
    /// The address on which S3 and the dashboard listen unless an option gives another. Only <see cref="SettingsUpgrade"/> sets it.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Address { get; init; }

    /// <summary>The names of the environment variables that configured the last start, so that a restore can list them.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string[]? Variables { get; init; }

    /// <summary>
    /// The root key for a start that has lost the operator's own. It exists once the operator has replaced the derived key, which may have
    /// leaked and must not work again.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public S3Credentials? SpareRootKey { get; init; }

    /// <summary>Whether an option or a variable gave the last start its root key.</summary>
    [JsonIgnore]
    public bool HadOwnRootKey => Options.ContainsKey(OptionTable.S3AccessKey.Option.Name)
        || (Variables ?? []).Contains("Walrus__S3AccessKey", StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns the settings of a folder, or null if it has none.</summary>
    /// <exception cref="OptionException">The file is damaged.</exception>
    public static ServeSettings? Find(ServedFolder folder)
    {
        if (!folder.HasSettings)
            return null;
        return TryParse(File.ReadAllBytes(folder.SettingsFile)) ?? throw new OptionException(
            $"{folder.SettingsFile} is damaged. Correct it, or delete it and restore it with `walrus restore --only keys`, from a backup "
            + "or with --from-disks and --disks.");
    }

    public static ServeSettings? TryParse(byte[] json)
    {
        try
        {
            ServeSettings? settings = TextFile.TryDecode(json) is { } text ? JsonSerializer.Deserialize<ServeSettings>(text, Format) : null;
            return settings is { Disks.Length: > 0 } && !settings.Disks.Any(string.IsNullOrEmpty) ? settings : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public void Save(ServedFolder folder) => PrivateFile.Write(folder.SettingsFile, JsonSerializer.Serialize(this, Format));
}
