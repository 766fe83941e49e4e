using System.CommandLine;
using Walrus.Cli.Options;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Sdk;

namespace Walrus.Cli.Publishing;

/// <summary>The options that say how long a site lasts, for the commands that give it a new version.</summary>
internal sealed class KeepOption
{
    private const string Same = "same";
    private const int PlausibleYears = 10;

    public Option<string> Option { get; } = new Option<string>("--keep")
    {
        Description = "Also fund the collection, so that every gateway renews it: for 90d, 6mo or 5y, or until the site's old date (same).",
        HelpName = "DURATION|same",
    }.Accept(static text => text == Same || KeepCommand.IsDuration(text), $"{KeepCommand.DurationForm}, or '{Same}'");

    public Option<string> MaxCost { get; } =
        WalOption.Create("--max-cost", "With --keep: fail if the estimated cost to the account is higher than this.");

    public Option<string> AllowShorter { get; } = Flag.Create("--allow-shorter", "Let the site expire earlier than it does now.");

    /// <summary>Whether the user has chosen the site's new end, or accepts an earlier one.</summary>
    public bool MayShorten(ParseResult parsed) => parsed.Has(AllowShorter) || parsed.GetValue(Option) is not null;

    /// <summary>Describes how a version that lasts until <paramref name="end"/> shortens a kept site, if it does.</summary>
    /// <exception cref="CommandFailedException">It does, and the user has not asked for that.</exception>
    public ShorteningNotice? CheckShortening(WalrusSite site, Lifespan? life, Epoch end, EpochCalendar calendar, ParseResult parsed)
    {
        if (SiteShortening.Find(life, end, calendar) is not { } change)
            return null;
        ShorteningNotice notice = new(site, change);
        return MayShorten(parsed) ? notice : throw notice.ToRefusal();
    }

    /// <summary>Returns the epoch until which the user wants to keep the new version, or null if the option was not specified.</summary>
    /// <exception cref="CommandFailedException">The user specified <c>same</c>, but the site has no reliable end date.</exception>
    public async Task<Epoch?> FindEndAsync(ClientSession session, WalrusSite? site, ParseResult parsed, CancellationToken cancellationToken)
    {
        bool hasLimit = parsed.GetValue(MaxCost) is not null;
        if (parsed.GetValue(Option) is null)
            return hasLimit ? throw new CommandFailedException("--max-cost needs --keep.", "Nothing was spent or changed.") : null;
        if (KeepCommand.DurationOf(parsed, Option) is { } duration)
            return await session.Walrus.Collections.GetEpochAfterAsync(duration, cancellationToken);
        if (site is null)
            throw NoDate("--keep same needs an existing site to take the date from.");

        Lifespans lifespans = session.Walrus.Collections.Lifespans;
        Epoch end = await lifespans.FindKeptEndAsync(site, cancellationToken)
            ?? throw NoDate($"--keep same has no date: neither site {site.Label} nor its previous version is kept.");
        if (await lifespans.IsPriceSpikeAsync(site.CollectionId, cancellationToken))
            throw NoDate("--keep same has no reliable date during a price spike: the site's funds will last longer once it ends.");
        if (!hasLimit)
            await RequirePlausibleAsync(session, end, cancellationToken);
        return end;
    }

    /// <summary>Checks that a cost does not exceed <c>--max-cost</c>.</summary>
    /// <exception cref="CommandFailedException">The cost, in FROST, is above the user's limit.</exception>
    public void RequireWithinLimit(ulong cost, ParseResult parsed)
    {
        if (parsed.Frost(MaxCost) is { } limit && cost > limit)
        {
            throw new CommandFailedException(
                $"Keeping this version costs {HumanText.WalNumber(cost)} WAL, but --max-cost is {HumanText.WalNumber(limit)} WAL.",
                "Nothing was spent or changed. Raise the limit, or give --keep a shorter duration.");
        }
    }

    /// <summary>
    /// Rejects an implausibly distant date. Anyone can cheaply fund a small version of a site for centuries, and the owner must not then
    /// have to fund a large version for equally long.
    /// </summary>
    private static async Task RequirePlausibleAsync(ClientSession session, Epoch end, CancellationToken cancellationToken)
    {
        if (end <= await session.Walrus.Collections.GetEpochAfterAsync(TimeSpan.FromDays(366 * PlausibleYears), cancellationToken))
            return;
        string date = HumanText.Time((await session.GetCalendarAsync(cancellationToken)).StartOf(end));
        throw NoDate($"The site is kept until {date}. Anyone can add funds, so beyond {PlausibleYears}y --keep same needs --max-cost.");
    }

    private static CommandFailedException NoDate(string message) =>
        new(message, "Nothing was spent or changed. Give a duration instead, such as --keep 5y.");
}
