using Walrus.Client.Text;

namespace Walrus.Cli.Output;

/// <summary>Prompts for confirmation before an irreversible action.</summary>
internal static class Confirmation
{
    /// <summary>Asks a yes or no question, and returns whether the user agreed.</summary>
    /// <exception cref="CommandFailedException">There is no terminal for the prompt.</exception>
    public static bool Ask(this CommandConsole console, string question)
    {
        if (console.ReadAnswer is not { } read)
            throw new CommandFailedException(
                "This command needs a confirmation, but is not running in a terminal.",
                "Nothing was done. Use --yes to skip the question.");
        console.Error.Write($"{question.Visible()} [y/N] ");
        return read()?.Trim().ToUpperInvariant() is "Y" or "YES";
    }
}
