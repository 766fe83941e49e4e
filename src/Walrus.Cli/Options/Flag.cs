using System.CommandLine;

namespace Walrus.Cli.Options;

/// <summary>
/// Creates options that take no value. Like all options in this CLI, they are string options, because the code for other value types is not
/// precompiled, and compiling it would take longer than running many of the commands.
/// </summary>
internal static class Flag
{
    /// <summary>Creates a flag that also applies to subcommands.</summary>
    public static Option<string> Create(string name, string description) =>
        new(name) { Description = description, Arity = ArgumentArity.Zero, Recursive = true };

    /// <summary>Returns whether the flag was specified.</summary>
    public static bool Has(this ParseResult parsed, Option<string> flag) => parsed.GetResult(flag) is not null;
}
