using System.CommandLine;
using Walrus.Cli.Options;
using Walrus.Core.Identifiers;
using Walrus.Sdk;

namespace Walrus.Cli.Publishing;

/// <summary><c>--keep DURATION|same</c> of the commands that give a site a new version.</summary>
internal sealed class KeepOption
{
    private const string Same = "same";

    public Option<string> Option { get; } = new Option<string>("--keep")
    {
        Description = "Also fund the collection, so that every gateway renews it: for 90d, 6mo or 5y, or until the site's old date (same).",
        HelpName = "DURATION|same",
    }.Accept(static text => text == Same || KeepCommand.IsDuration(text), $"{KeepCommand.DurationForm}, or '{Same}'");

    /// <summary>The epoch until which the user wants the new version kept; null without the option.</summary>
    /// <exception cref="CommandFailedException">The user asks for the same date, but there is none.</exception>
    public async Task<Epoch?> FindEndAsync(WalrusClient walrus, WalrusSite? site, ParseResult parsed, CancellationToken cancellationToken)
    {
        if (parsed.GetValue(Option) is null)
            return null;
        if (KeepCommand.DurationOf(parsed, Option) is { } duration)
            return await walrus.Collections.GetEpochAfterAsync(duration, cancellationToken);
        if (site is null)
            throw NoDate("--keep same needs an existing site to take the date from.");

        Lifespans lifespans = walrus.Collections.Lifespans;
        Epoch? end = await lifespans.FindKeptEndAsync(site.CollectionId, cancellationToken);
        // Someone who forgot the option repeats the command with it. By then, the kept version is the previous one.
        if (end is null && site.PreviousCollectionId is { } previous)
            end = await lifespans.FindKeptEndAsync(previous, cancellationToken);
        return end ?? throw NoDate($"--keep same has no date: neither site {site.Label} nor its previous version is kept.");
    }

    private static CommandFailedException NoDate(string message) =>
        new(message, "Nothing was spent or changed. Give a duration instead, such as --keep 5y.");
}
