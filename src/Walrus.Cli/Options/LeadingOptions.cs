namespace Walrus.Cli.Options;

/// <summary>
/// Supports options that the official CLI also accepts before the subcommand, as in <c>walrus --wallet FILE list-blobs</c>.
/// </summary>
internal static class LeadingOptions
{
    private const string EndOfOptions = "--";
    private static readonly string[] WithValue = ["--wallet", "--url", "--config", "--context", "--gas-budget", "--trace-cli"];

    /// <summary>Returns the arguments with any leading options moved after their subcommand.</summary>
    public static IReadOnlyList<string> MoveBehindCommand(IReadOnlyList<string> arguments)
    {
        int command = 0;
        while (command < arguments.Count && LengthOf(arguments[command]) is > 0 and var length)
            command += length;
        if (command == 0 || command >= arguments.Count)
            return arguments;
        string[] rest = [.. arguments.Skip(command)];
        int end = Array.IndexOf(rest, EndOfOptions) is >= 0 and var found ? found : rest.Length;
        return [.. rest[..end], .. arguments.Take(command), .. rest[end..]];
    }

    /// <summary>
    /// Returns the number of arguments that a leading option and its value occupy, or 0 if the argument is not such an option.
    /// </summary>
    private static int LengthOf(string argument) =>
        WithValue.Contains(argument) ? 2
        : argument == SharedOptions.JsonName || WithValue.Any(name => argument.StartsWith(name + "=", StringComparison.Ordinal)) ? 1
        : 0;
}
