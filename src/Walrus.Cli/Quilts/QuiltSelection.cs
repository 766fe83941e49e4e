using System.CommandLine;
using Walrus.Cli.Options;
using Walrus.Core.Identifiers;
using Walrus.Core.Quilts;

namespace Walrus.Cli.Quilts;

/// <summary>The options that select which files to read from which quilts.</summary>
internal sealed class QuiltSelection
{
    private readonly Option<string> _quilt =
        new Option<string>("--quilt-id") { Description = "Read from this quilt: all files, unless some are named.", HelpName = "ID" }
            .AcceptBlobId();
    private readonly Option<string[]> _identifiers =
        List(["--identifiers", "--identifier"], "NAME", "Only the files with these identifiers.");
    private readonly Option<string[]> _tag = List(["--tag"], "KEY> <VALUE", "Only the files with this tag.");
    private readonly Option<string[]> _patches = List(
        ["--quilt-patch-ids", "--quilt-patch-id", "--patch-ids"], "ID", "Read the files with these patch ids.")
        .Accept(static text => QuiltPatchId.TryParse(text, out _), $"a patch id, {QuiltPatchId.TextLength} characters of URL-safe base64");

    public void AddTo(Command command)
    {
        foreach (Option option in new Option[] { _quilt, _identifiers, _tag, _patches })
            command.Options.Add(option);
        command.Validators.Add(result =>
        {
            bool ofQuilt = result.GetResult(_quilt) is not null;
            if (ofQuilt == result.GetResult(_patches) is not null)
                result.AddError($"Use one of {_quilt.Name} and {_patches.Name}.");
            if (result.GetResult(_identifiers) is not null && result.GetResult(_tag) is not null)
                result.AddError($"Use only one of {_identifiers.Name} and {_tag.Name}.");
        });
        _tag.Validators.Add(static result =>
        {
            if (result.Tokens.Count != 2)
                result.AddError("--tag takes a key and a value.");
        });
    }

    /// <summary>Returns the distinct quilts that the options refer to.</summary>
    public IEnumerable<BlobId> QuiltsOf(ParseResult parsed) =>
        parsed.GetValue(_quilt) is { } quilt ? [BlobId.Parse(quilt)] : Patches(parsed).Select(static patch => patch.Quilt).Distinct();

    /// <summary>Returns the columns of the selected files in one quilt.</summary>
    /// <exception cref="CommandFailedException">The quilt has no such file.</exception>
    public IReadOnlyList<QuiltColumns> FilesOf(ParseResult parsed, BlobId quilt, QuiltIndex index)
    {
        if (parsed.GetValue(_quilt) is null)
            return [.. Patches(parsed).Where(patch => patch.Quilt == quilt).Select(static patch => patch.Columns)];
        IEnumerable<QuiltPatch> wanted = parsed.GetValue(_identifiers) is { Length: > 0 } names ? names.Select(name => Find(index, name))
            : parsed.GetValue(_tag) is { Length: 2 } tag ? index.WithTag(tag[0], tag[1])
            : index.Patches;
        return [.. wanted.Select(static patch => patch.Columns)];
    }

    private static Option<string[]> List(string[] names, string help, string description) =>
        new(names[0], names[1..])
        {
            Description = description,
            HelpName = help,
            AllowMultipleArgumentsPerToken = true,
            Arity = ArgumentArity.OneOrMore,
        };

    private static QuiltPatch Find(QuiltIndex index, string name) =>
        index.Find(name)
        ?? throw new CommandFailedException(
            $"The quilt has no file '{name}'.", "`walrus list-patches-in-quilt` shows the files that it has.");

    private IEnumerable<QuiltPatchId> Patches(ParseResult parsed) => (parsed.GetValue(_patches) ?? []).Select(QuiltPatchId.Parse);
}
