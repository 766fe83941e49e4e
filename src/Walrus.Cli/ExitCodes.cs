namespace Walrus.Cli;

/// <summary>The exit codes of the process.</summary>
internal static class ExitCodes
{
    public const int Done = 0;

    /// <summary>The command failed; standard error says why and what to do next.</summary>
    public const int Failed = 1;

    /// <summary>The command does not exist, or its options are invalid.</summary>
    public const int WrongUsage = 2;
}
