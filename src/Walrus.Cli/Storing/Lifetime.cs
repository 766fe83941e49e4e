using System.CommandLine;
using System.Globalization;
using Walrus.Cli.Options;
using Walrus.Client.Ledger;
using Walrus.Client.Storing;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;

namespace Walrus.Cli.Storing;

/// <summary>The options that specify how long to store a blob: for a number of epochs, until a time, or until an epoch.</summary>
internal sealed class Lifetime
{
    private const string MaxKeyword = "max";

    private readonly Option<string> _epochs = new Option<string>("--epochs")
    {
        Description = $"Number of epochs to store for, the current one included, or {MaxKeyword}; at least 7 days if not given.",
        HelpName = $"N|{MaxKeyword}",
    }.Accept(static text => text == MaxKeyword || TryCount(text, out _), $"a whole number of at least 1, or {MaxKeyword}");

    private readonly Option<string> _time = new Option<string>(
        "--earliest-expiry-time")
    { Description = "Store at least until this time: 2027-01-31T12:00:00Z.", HelpName = "TIME" }
        .Accept(static text => TimeText.Parse(text) is not null, "a time such as 2027-01-31T12:00:00Z");

    private readonly Option<string> _end = NumberOption.Create("--end-epoch", "E", "Store until this epoch begins.", 1, uint.MaxValue);

    /// <summary>Adds the mutually exclusive options to a command.</summary>
    public void AddTo(Command command)
    {
        command.Options.Add(_epochs);
        command.Options.Add(_time);
        command.Options.Add(_end);
        command.Validators.Add(result =>
        {
            if (new[] { _epochs, _time, _end }.Count(option => result.GetResult(option) is not null) > 1)
                result.AddError($"Use only one of {_epochs.Name}, {_time.Name} and {_end.Name}.");
        });
    }

    public bool IsGiven(ParseResult parsed) => (parsed.GetValue(_epochs) ?? parsed.GetValue(_time) ?? parsed.GetValue(_end)) is not null;

    /// <summary>Returns the number of epochs to store for, including the current epoch.</summary>
    /// <exception cref="CommandFailedException">The lifetime exceeds the network's maximum, or ends in the past.</exception>
    public uint EpochsFrom(ParseResult parsed, NetworkDetails network)
    {
        if (parsed.GetValue(_time) is { } time && TimeText.Parse(time) is { } earliest)
            return Require(EpochsUntil(earliest, network), _time, time, network);
        if (parsed.GetValue(_end) is { } end)
            return Require(parsed.Number(_end, 0) - network.Info.Epoch.Value, _end, end, network);
        if (parsed.GetValue(_epochs) is not { } epochs)
            return StoreOrder.Usual(network).Epochs;
        return epochs == MaxKeyword
            ? network.Info.MaxEpochsAhead
            : Require(TryCount(epochs, out uint count) ? count : 0, _epochs, epochs, network);
    }

    private static long EpochsUntil(DateTimeOffset time, NetworkDetails network)
    {
        TimeSpan left = time - network.EstimateStart(network.Info.Epoch);
        return time <= network.Time ? 0 : (left.Ticks + network.EpochDuration.Ticks - 1) / network.EpochDuration.Ticks;
    }

    private static uint Require(long epochs, Option<string> option, string value, NetworkDetails network)
    {
        uint most = network.Info.MaxEpochsAhead;
        if (epochs >= 1 && epochs <= most)
            return (uint)epochs;
        Epoch now = network.Info.Epoch;
        throw new CommandFailedException(
            $"Invalid value '{value}' for {option.Name}: the network stores blobs for 1 to {most} epochs.",
            $"Nothing was spent. The current epoch is {now}; the longest lifetime ends when epoch {now.Plus(most)} begins, "
                + $"about {HumanText.Time(network.EstimateStart(now.Plus(most)))}.");
    }

    private static bool TryCount(string text, out uint count) =>
        uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out count) && count > 0;
}
