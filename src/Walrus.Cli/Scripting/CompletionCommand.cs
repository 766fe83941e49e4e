using System.CommandLine;
using Walrus.Cli.Options;
using Walrus.Cli.Output;

namespace Walrus.Cli.Scripting;

/// <summary><c>walrus completion</c>: prints a shell completion script. The script calls the CLI to get the suggestions.</summary>
internal static class CompletionCommand
{
    private const string Bash = """
        _walrus() {
            local IFS=$'\n'
            COMPREPLY=($(compgen -W "$(walrus "[suggest:$COMP_POINT]" "$COMP_LINE" 2>/dev/null)" -- "${COMP_WORDS[COMP_CWORD]}"))
        }
        complete -o default -F _walrus walrus
        """;

    private const string Zsh = """
        _walrus() {
            local -a words_found
            words_found=("${(@f)$(walrus "[suggest:$CURSOR]" "$BUFFER" 2>/dev/null)}")
            compadd -a words_found
            _files
        }
        compdef _walrus walrus
        """;

    private static readonly Dictionary<string, string> Scripts = new(StringComparer.Ordinal) { ["bash"] = Bash, ["zsh"] = Zsh };

    public static Command Create(CommandConsole console)
    {
        Argument<string> shell = new Argument<string>("SHELL")
        {
            Description = $"{string.Join(" or ", Scripts.Keys)}; bash if not given.",
            Arity = ArgumentArity.ZeroOrOne,
        }.Accept(Scripts.ContainsKey, string.Join(" or ", Scripts.Keys));
        Option<string> option =
            new Option<string>("--shell") { Hidden = true }.Accept(Scripts.ContainsKey, string.Join(" or ", Scripts.Keys));
        Command command = new("completion", "Prints a script that lets a shell complete commands and options: source <(walrus completion).")
        {
            shell, option,
        };
        command.SetAction(parsed =>
        {
            console.Out.WriteLine(Scripts[parsed.GetValue(shell) ?? parsed.GetValue(option) ?? "bash"]);
            console.Out.Flush();
            return ExitCodes.Done;
        });
        return command;
    }
}
