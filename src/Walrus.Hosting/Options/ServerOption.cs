using Microsoft.Extensions.Configuration;

namespace Walrus.Hosting.Options;

/// <summary>A server option, which can be set on the command line or in the configuration.</summary>
/// <param name="Name">
/// The name without leading dashes. For example, <c>gateway-port</c> stands for <c>--gateway-port</c>, <c>Walrus:GatewayPort</c> and
/// <c>Walrus__GatewayPort</c>.
/// </param>
/// <param name="Default">The default value as shown by <c>--help</c>.</param>
/// <param name="Meaning">A one-line description.</param>
internal sealed record ServerOption(string Name, string Default, string Meaning)
{
    /// <summary>The configuration key.</summary>
    public string Key => "Walrus:" + string.Concat(Name.Split('-').Select(static word => char.ToUpperInvariant(word[0]) + word[1..]));

    /// <summary>All options, in the order of <c>--help</c>.</summary>
    public static IReadOnlyList<ServerOption> All => OptionTable.All;

    /// <summary>A description of the accepted values.</summary>
    internal string Values { get; init; } = "";

    /// <summary>Whether the value must not be shown.</summary>
    internal bool IsSecret { get; init; }
}

/// <summary>A server option with a typed value. All options are declared in <see cref="OptionTable"/>.</summary>
internal sealed record TypedOption<T>(ServerOption Option, Func<string, T> Parse, T Default)
{
    /// <summary>
    /// Whether a blank value, such as from an unset variable, is rejected because falling back to the default would disable a protection.
    /// </summary>
    public bool IsGuard { get; init; }

    /// <summary>Reads the option's value from the configuration, or returns the default.</summary>
    /// <exception cref="OptionException">The value is invalid.</exception>
    public T From(IConfiguration configuration)
    {
        string? text = configuration[Option.Key];
        if (!string.IsNullOrWhiteSpace(text))
            return Parse(text.Trim());
        if (text is not null && IsGuard)
            throw new OptionException($"--{Option.Name}: the value is empty. Give one, or leave the option out.");
        return Default;
    }

    public TypedOption<T> AsGuard() => this with { IsGuard = true };
}
