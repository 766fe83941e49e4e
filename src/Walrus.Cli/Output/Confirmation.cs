using Walrus.Client.Text;

namespace Walrus.Cli.Output;

/// <summary>Questions before something that cannot be undone.</summary>
internal static class Confirmation
{
    /// <summary>Whether the user agrees.</summary>
    /// <exception cref="CommandFailedException">There is no terminal to ask at.</exception>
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
