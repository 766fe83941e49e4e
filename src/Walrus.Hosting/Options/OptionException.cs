namespace Walrus.Hosting.Options;

/// <summary>Thrown when an option has an unusable value. The server prints the one-line message and exits with code 2.</summary>
internal sealed class OptionException : Exception
{
    /// <summary>Creates the exception with the message to print.</summary>
    public OptionException(string message) : base(message) { }
}
