using System.Security.Cryptography;
using System.Text;
using Walrus.Client.Files;
using Walrus.Core.Bcs;
using Walrus.Core.Signatures;
using Walrus.Hosting.Files;
using Walrus.Hosting.Serving;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Founding;

namespace Walrus.Hosting.Backups;

/// <summary>The contents of a server's key files, by file name.</summary>
internal sealed class KeyFiles() : SortedDictionary<string, byte[]>(StringComparer.Ordinal)
{
    public const string ReplacedSuffix = ".replaced_";

    /// <summary>Whether the settings come from the disks. They are then newer than those of a data folder that was put back.</summary>
    public bool HasCurrentSettings { get; set; }

    /// <summary>Reads the keys, the notes and the settings. The result is empty if the folder does not exist.</summary>
    public static KeyFiles Read(string? folder)
    {
        KeyFiles keys = [];
        if (!Directory.Exists(folder))
            return keys;
        string[] notes = [.. Directory.GetFiles(folder, $"*{OperatorNote.Extension}"), .. new NodeNotes(folder).ListFiles()];
        foreach (string file in Directory.GetFiles(folder, "*.key").Concat(notes))
            keys[Path.GetFileName(file)] = File.ReadAllBytes(file);

        // Skip a damaged settings file. Otherwise it could replace the intact settings that are saved on the sliver disks for recovery.
        string settings = Path.Combine(folder, ServedFolder.SettingsName);
        if (File.Exists(settings) && File.ReadAllBytes(settings) is var json && ServeSettings.TryParse(json) is not null)
            keys[ServedFolder.SettingsName] = json;
        return keys;
    }

    /// <summary>Returns a value that identifies a key without revealing it.</summary>
    public static string Fingerprint(byte[] content) => Convert.ToHexStringLower(SHA256.HashData(content), 0, 8);

    public static bool IsFileName(string name) => Path.GetFileName(name) == name && name is not ("" or "." or "..");

    /// <summary>Merges an older set of files into this one. If a file differs, the older version is kept under another name.</summary>
    public void AddOlder(KeyFiles older)
    {
        // A node that has left runs again after a restore of an older ledger, so only the newest set may say that it has left.
        bool hasNewer = Count > 0;
        foreach ((string name, byte[] content) in older.Where(file => !hasNewer || !NodeNotes.SaysLeft(file.Key)))
        {
            // For the settings file, keep only the newest version.
            if (TryAdd(name, content) || name == ServedFolder.SettingsName)
                continue;
            byte[] other = content;

            // Keep both versions of the file. Use the newer one unless it is damaged, and save the other under a different name.
            if (!IsWellFormed(name, this[name]))
                (this[name], other) = (content, this[name]);
            TryAdd(AsideName(name, other), other);
        }
    }

    public bool HasSameFiles(KeyFiles other) =>
        Count == other.Count && this.All(file => other.TryGetValue(file.Key, out byte[]? content) && content.SequenceEqual(file.Value));

    /// <summary>Lists all versions of a file, starting with the version that is stored under the original name.</summary>
    public byte[][] ListContents(string name) =>
        [.. this.Where(file => file.Key == name || file.Key.StartsWith(name + ReplacedSuffix, StringComparison.Ordinal))
            .Select(static file => file.Value)];

    /// <summary>Makes the given content the current version of a file. Keeps the replaced version under another name.</summary>
    public void Prefer(string name, byte[] content)
    {
        TryAdd(AsideName(name, this[name]), this[name]);
        Remove(AsideName(name, content));
        this[name] = content;
    }

    /// <summary>
    /// Returns the public values that identify a key on the ledger. Returns an empty array if the file is damaged or is not a key file.
    /// </summary>
    public static ReadOnlyMemory<byte>[] ListPublicForms(string name, byte[] content)
    {
        string text = Encoding.UTF8.GetString(content).Trim();
        try
        {
            return name.Split('.') switch
            {
                [.., "protocol", "key"] => [BlsSecretKey.FromKeyText(text).PublicKey.Bytes],
                [.., "network", "key"] => [NetworkKey.FromPem(text).PublicKey],
                [.., "account" or "buckets", "key"] when AccountKeyFile.Parse(text) is { } seed => OfAccount(seed),
                _ => [],
            };
        }
        catch (InvalidKeyException)
        {
            return [];
        }

        static ReadOnlyMemory<byte>[] OfAccount(byte[] seed)
        {
            using var account = Ed25519Account.FromSeed(seed);
            return [account.PublicKey, BcsFormat.ToBytes(account.Address)];
        }
    }

    private static string AsideName(string name, byte[] content) => $"{name}{ReplacedSuffix}{Fingerprint(content)}";

    private static bool IsWellFormed(string name, byte[] content) =>
        name.Split('.') is [.., "protocol" or "network" or "account" or "buckets", "key"]
            ? ListPublicForms(name, content) is not []
            : !string.IsNullOrWhiteSpace(Encoding.UTF8.GetString(content));

    /// <summary>Adds a file. Returns false if a file with the same name but different content already exists.</summary>
    private bool TryAdd(string name, byte[] content)
    {
        if (TryGetValue(name, out byte[]? present))
            return present.SequenceEqual(content);
        Add(name, content);
        return true;
    }
}
