using System.Buffers;
using System.CommandLine;
using Walrus.Cli.Output;

namespace Walrus.Cli.Tokens;

/// <summary>
/// The upload tokens for a gateway that requires them. Each token is valid for one file. Tokens come from a file or the environment,
/// because other users can read a process's command line, and they never appear in messages.
/// </summary>
internal sealed class UploadTokens
{
    private const string Variable = "WALRUS_TOKEN";
    private const string StandardInput = "-";
    private static readonly SearchValues<char> Letters =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~+/=");

    private readonly Queue<string> _tokens;

    private UploadTokens(IEnumerable<string> tokens) => _tokens = new Queue<string>(tokens);

    public static Option<string> Option() =>
        new("--token")
        {
            Description = $"File with the token that the gateway requires, or one per line for several files; {Variable} if not given. "
                + "`walrus token` creates them.",
            HelpName = "FILE",
        };

    /// <summary>Reads the tokens from the specified file, or else from the environment. The result may be empty.</summary>
    /// <exception cref="CommandFailedException">The file does not exist or does not contain valid tokens.</exception>
    public static UploadTokens Read(ParseResult parsed, Option<string> option, CommandConsole console)
    {
        string? file = parsed.GetValue(option);
        string text = file is null ? Environment.GetEnvironmentVariable(Variable) ?? "" : ReadSecret(option, file, console);
        string[] tokens = text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        if (tokens.Any(static token => token.AsSpan().ContainsAnyExcept(Letters)) || (tokens.Length == 0 && file is not null))
            throw new CommandFailedException(
                $"{(file is null ? Variable : $"'{file}'")} holds no token.", "Expected the output of `walrus token`.");
        return new UploadTokens(tokens);
    }

    /// <summary>Reads a secret from a file, or standard input for the name <c>-</c>.</summary>
    /// <exception cref="CommandFailedException">There is no such file.</exception>
    public static string ReadSecret(Option<string> option, string file, CommandConsole console)
    {
        if (file == StandardInput)
        {
            using StreamReader input = new(console.OpenInput());
            return input.ReadToEnd();
        }

        // Do not include the value in the message, because it may be the secret itself.
        return File.Exists(file) ? File.ReadAllText(file) : throw new CommandFailedException(
            $"The file given for {option.Name} does not exist.", "Expected the name of a file: other users can see a command line.");
    }

    /// <summary>
    /// Returns the token for the next file. The last token is repeated when the others are used up. Returns null if there are no tokens.
    /// </summary>
    public string? Next()
    {
        lock (_tokens)
            return _tokens.Count > 1 ? _tokens.Dequeue() : _tokens.FirstOrDefault();
    }
}
