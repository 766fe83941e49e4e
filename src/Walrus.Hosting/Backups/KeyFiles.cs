using System.Security.Cryptography;
using System.Text;
using Walrus.Client.Files;
using Walrus.Core.Signatures;
using Walrus.Hosting.Serving;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Founding;

namespace Walrus.Hosting.Backups;

/// <summary>The contents of a server's key files, by file name.</summary>
internal sealed class KeyFiles() : SortedDictionary<string, byte[]>(StringComparer.Ordinal)
{
    public const string ReplacedSuffix = ".replaced_";

    /// <summary>Reads the keys, the operator's notes and the settings. The result is empty if the folder does not exist.</summary>
    public static KeyFiles Read(string? folder)
    {
        KeyFiles keys = [];
        if (!Directory.Exists(folder))
            return keys;
        foreach (string file in Directory.GetFiles(folder, "*.key").Concat(Directory.GetFiles(folder, $"*{OperatorNote.Extension}")))
            keys[Path.GetFileName(file)] = File.ReadAllBytes(file);

        // Damaged settings are left out, so that they do not replace the good ones on the disks.
        string settings = Path.Combine(folder, ServedFolder.SettingsName);
        if (File.Exists(settings) && File.ReadAllBytes(settings) is var json && ServeSettings.TryParse(json) is not null)
            keys[ServedFolder.SettingsName] = json;
        return keys;
    }

    /// <summary>Returns a value that identifies a key without revealing it.</summary>
    public static string Fingerprint(byte[] content) => Convert.ToHexStringLower(SHA256.HashData(content), 0, 8);

    public static bool IsFileName(string name) => Path.GetFileName(name) == name && name is not ("" or "." or "..");

    /// <summary>Adds older files. A changed file keeps both contents. The newer one gets the name unless it is damaged.</summary>
    public void AddOlder(KeyFiles older)
    {
        foreach ((string name, byte[] content) in older)
        {
            // Only the newest settings matter.
            if (TryAdd(name, content) || name == ServedFolder.SettingsName)
                continue;
            byte[] other = content;
            if (!IsWellFormed(name, this[name]))
                (this[name], other) = (content, this[name]);
            TryAdd($"{name}{ReplacedSuffix}{Fingerprint(other)}", other);
        }
    }

    public bool HasSameFiles(KeyFiles other) =>
        Count == other.Count && this.All(file => other.TryGetValue(file.Key, out byte[]? content) && content.SequenceEqual(file.Value));

    private static bool IsWellFormed(string name, byte[] content)
    {
        string text = Encoding.UTF8.GetString(content).Trim();
        try
        {
            return name.Split('.') switch
            {
                [.., "protocol", "key"] => BlsSecretKey.FromKeyText(text) is not null,
                [.., "network", "key"] => NetworkKey.FromPem(text) is not null,
                [.., "account" or "buckets", "key"] => AccountKeyFile.Parse(text) is not null,
                _ => text.Length > 0,
            };
        }
        catch (InvalidKeyException)
        {
            return false;
        }
    }

    /// <summary>Returns false if the name is taken by other content.</summary>
    private bool TryAdd(string name, byte[] content)
    {
        if (TryGetValue(name, out byte[]? present))
            return present.SequenceEqual(content);
        Add(name, content);
        return true;
    }
}
