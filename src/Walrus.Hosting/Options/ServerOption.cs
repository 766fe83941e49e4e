using Microsoft.Extensions.Configuration;

namespace Walrus.Hosting.Options;

/// <summary>One option of the server: on the command line, and as configuration.</summary>
/// <param name="Name">Without dashes: <c>gateway-port</c> is <c>--gateway-port</c>, <c>Walrus:GatewayPort</c> and
/// <c>Walrus__GatewayPort</c>.</param>
/// <param name="Default">As <c>--help</c> shows it.</param>
/// <param name="Meaning">One line.</param>
public sealed record ServerOption(string Name, string Default, string Meaning)
{
    /// <summary>Configuration key.</summary>
    public string Key => "Walrus:" + string.Concat(Name.Split('-').Select(static word => char.ToUpperInvariant(word[0]) + word[1..]));

    /// <summary>All options, in the order of <c>--help</c>.</summary>
    public static IReadOnlyList<ServerOption> All => OptionTable.All;

    /// <summary>The values that it accepts, in words.</summary>
    internal string Values { get; init; } = "";
}

/// <summary>An option with the type of its value. <see cref="OptionTable"/> declares them all.</summary>
internal sealed record TypedOption<T>(ServerOption Option, Func<string, T> Parse, T Default)
{
    /// <summary>A blank value, such as an unset variable gives, usually means the default. For a guard, that would turn it off.</summary>
    public bool IsGuard { get; init; }

    /// <summary>The configured value, or the default.</summary>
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
