using System.CommandLine;
using System.CommandLine.Parsing;
using Walrus.Client.Encryption;

namespace Walrus.Cli.Blobs;

/// <summary>The option that names an encryption key's file. The key is never an argument, which other users could see.</summary>
internal sealed class EncryptionOption(string description)
{
    public const string Name = "--encryption-key-file";

    private const string Advice =
        "Name a file with 32 random bytes: raw, in hex or in Base64. `openssl rand -hex 32` prints a new key. Do not use a password.";

    private readonly Option<string> _file = new(Name) { Description = description, HelpName = "FILE" };

    public void AddTo(Command command) => command.Options.Add(_file);

    public bool IsGiven(SymbolResult result) => result.GetResult(_file) is not null;

    /// <summary>Returns the key, or null without the option. Errors omit the path, in case the user passed the key itself.</summary>
    /// <exception cref="CommandFailedException">The file is missing or does not contain a key.</exception>
    public EncryptionKey? Load(ParseResult parsed)
    {
        if (parsed.GetResult(_file) is null)
            return null;
        string? path = parsed.GetValue(_file);
        if (!File.Exists(path))
            throw new CommandFailedException($"The file of {Name} does not exist.", Advice);

        // The file may be a pipe, whose length is unknown.
        using FileStream file = File.OpenRead(path);
        byte[] content = new byte[EncryptionKeyFile.MaxBytes + 1];
        int length = file.ReadAtLeast(content, content.Length, throwOnEndOfStream: false);
        byte[] key = EncryptionKeyFile.Parse(content.AsSpan(0, length))
            ?? throw new CommandFailedException($"The file of {Name} does not contain a key.", Advice);
        return new EncryptionKey(key);
    }
}
