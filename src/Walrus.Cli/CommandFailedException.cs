namespace Walrus.Cli;

/// <summary>A command failed for a reason that can be explained to the user.</summary>
/// <param name="message">A description of the failure.</param>
/// <param name="next">The action that the user should take next.</param>
internal sealed class CommandFailedException(string message, string next) : Exception(message)
{
    /// <summary>The action that the user should take next.</summary>
    public string Next { get; } = next;
}
