using System.CommandLine;
using Walrus.Cli.Output;
using Walrus.Cli.Tokens;

namespace Walrus.Cli.Options;

/// <summary><c>--admin-token-file</c>, for the commands that the server's own user may run without it.</summary>
internal sealed class AdminTokenOption(CommandConsole console)
{
    private const string OtherToken = "Use the token of the gateway's --admin-token-file.";

    public Option<string> Option { get; } = new("--admin-token-file")
    {
        Description = "File with the gateway's admin token. The server's own user needs none on its machine.",
        HelpName = "FILE",
    };

    /// <summary>Explains a response of 401 to a request with this token, or without one.</summary>
    public static CommandFailedException Refusal(string? token) => token is null
        ? new("The gateway needs an admin token.", "Run this on the server, as root or as its user, or add --admin-token-file.")
        : new("The gateway refused the admin token.", OtherToken);

    public string? Read(ParseResult parsed)
    {
        string? token = parsed.GetValue(Option) is { } file ? UploadTokens.ReadSecret(Option, file, console).Trim() : null;
        return token?.Any(char.IsControl) == true
            ? throw new CommandFailedException($"The file '{parsed.GetValue(Option)}' must hold one line of text.", OtherToken)
            : token;
    }
}
