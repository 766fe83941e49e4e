using System.CommandLine;
using System.Text.Json;
using Walrus.Cli.Options;

namespace Walrus.Cli.Scripting;

/// <summary>
/// Converts a JSON command to command-line arguments. Its camelCase names map to commands, options and arguments, and any fields next to
/// the command are also treated as options.
/// </summary>
internal static class JsonArguments
{
    private const string CommandField = "command";

    /// <exception cref="FormatException">There is no such command, or it has no such field.</exception>
    public static IReadOnlyList<string> Read(JsonElement json, Command root)
    {
        Command command = root;
        List<string> names = [], options = [], arguments = [];
        List<JsonProperty> fields = [];
        for (; command.Subcommands.Count > 0; names.Add(command.Name))
        {
            if (json.ValueKind != JsonValueKind.Object || !json.TryGetProperty(CommandField, out JsonElement commands)
                || commands.ValueKind != JsonValueKind.Object || commands.EnumerateObject().ToArray() is not [JsonProperty chosen])
                throw new FormatException($"expected an object with a '{CommandField}' that holds one command.");
            fields.AddRange(json.EnumerateObject().Where(static field => field.Name != CommandField));
            command = command.Subcommands.FirstOrDefault(
                command => command.Name == ToKebab(chosen.Name) || command.Aliases.Contains(ToKebab(chosen.Name)))
                ?? throw new FormatException($"there is no command '{chosen.Name}'.");
            json = chosen.Value;
        }

        foreach (JsonProperty field in fields.Concat(json.EnumerateObject()))
            Add(command, [.. command.Options, .. root.Options.Where(static option => option.Recursive)], field, options, arguments);
        return [.. names, .. options, SharedOptions.JsonName, "--", .. arguments];
    }

    private static bool IsNamed(Argument argument, string name) =>
        argument.Name.Replace("_", "", StringComparison.Ordinal).Equals(name, StringComparison.OrdinalIgnoreCase);

    private static void Add(Command command, IEnumerable<Option> known, JsonProperty field, List<string> options, List<string> arguments)
    {
        string name = "--" + ToKebab(field.Name);
        if (known.FirstOrDefault(option => option.Name == name || option.Aliases.Contains(name)) is { } option)
        {
            if (option.Arity.MaximumNumberOfValues > 0)
                options.AddRange(ValuesOf(field.Value).Select(value => $"{option.Name}={value}"));
            else if (field.Value.ValueKind == JsonValueKind.True)
                options.Add(option.Name);
        }
        else if (command.Arguments.Any(argument => IsNamed(argument, field.Name)))
        {
            arguments.AddRange(ValuesOf(field.Value));
        }
        else if (field.Name == CommandField && command.Arguments.Count == 1)
        {
            // This is an argument in our CLI, but a subcommand in the official CLI: {"info":{"command":"epoch"}}.
            arguments.AddRange(field.Value.ValueKind == JsonValueKind.Object
                ? field.Value.EnumerateObject().Select(static chosen => chosen.Name)
                : ValuesOf(field.Value));
        }
        else
        {
            throw new FormatException($"'{command.Name}' has no field '{field.Name}'.");
        }
    }

    private static IEnumerable<string> ValuesOf(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Null => [],
        JsonValueKind.String => [value.GetString()!],
        JsonValueKind.Array => value.EnumerateArray().SelectMany(ValuesOf),
        _ => [value.GetRawText()],
    };

    private static string ToKebab(string name) => JsonNamingPolicy.KebabCaseLower.ConvertName(name);
}
