using System.CommandLine;
using System.CommandLine.Parsing;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.Text;
using Walrus.Core.Bcs;
using Walrus.Core.Files;
using Walrus.Core.Parameters;
using Walrus.Ledger;
using Walrus.Ledger.Challenges;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Networks;

namespace Walrus.Cli.Founding;

/// <summary>
/// <c>walrus genesis</c>: creates the file that every process of a network starts from, and the keys of its nodes and gateways.
/// </summary>
internal static class GenesisCommand
{
    private const int DefaultNodes = 10;
    private const int DefaultShards = 301;
    private const int MaxNodes = 150;
    private const int FirstPort = 9185;
    private const string DefaultCapacity = "1000GB";
    private static readonly TimeSpan ShortestEpoch = TimeSpan.FromMilliseconds(500);

    public static Command Create(CommandConsole console)
    {
        Option<string> output =
            new Option<string>("--out") { Description = "The genesis file to write.", HelpName = "FILE", Required = true }
                .AcceptOutputPath();
        Option<string> keys = new("--keys")
        {
            Description = "Folder of the key files, which are created with mode 0600 if missing. Required without --operator.",
            HelpName = "DIR",
        };
        Option<string> name = new("--name") { Description = "Name of the network; walrus if not given.", HelpName = "NAME" };
        Option<string> nodes =
            NumberOption.Create("--nodes", "N", $"Storage nodes, called node-0 and so on; {DefaultNodes} if not given.", 1, MaxNodes);
        Option<string[]> urls = new("--node-url")
        {
            Description = "URL of a storage node, once for each, in order; http://127.0.0.1:9185 and so on if not given.",
            HelpName = "URL",
        };
        Option<string> shards = NumberOption.Create(
            "--n-shards", "N", $"Shards of the network; {DefaultShards} if not given.",
            RedStuffParameters.MinShards, RedStuffParameters.MaxShards);
        Option<string> epoch = QuantityOption(
            "--epoch", "TIME", "Epoch duration: 10m, 1h, 14d; 1d if not given.", static text => EpochOf(text) is not null,
            $"a duration of at least {ShortestEpoch.TotalMilliseconds} ms");
        Option<string> capacity = CapacityOption();
        Option<string> gateways = NumberOption.Create(
            "--gateways", "N",
            "Gateways with a funded account of their own, called gateway, gateway-1 and so on; 1 if not given.", 1, MaxNodes);
        Option<string> development = Flag.Create("--development", "Fund a development account, too.");
        Option<string> open = Flag.Create("--open-network", "Start a development network with the feature OpenNetwork, as all others do.");
        Option<string> ordering = QuantityOption(
            "--ordering", "WHO", "Who orders the ledger: operator or committee; operator if not given, committee with --operator.",
            static text => text is "operator" or "committee", "operator or committee");
        Option<string[]> operators = new("--operator") { Description = "An operator's public file, once for each.", HelpName = "FILE" };
        Option<string> skew = QuantityOption(
            "--clock-skew", "TIME", "Maximum clock skew; 1s if not given.", static text => SkewOf(text) is not null,
            "5ms to 10s");
        Command command = new("genesis", "Writes a network's genesis file, from new keys or from its operators' public files.")
        {
            output, keys, name, nodes, urls, shards, epoch, capacity, gateways, development, open, ordering, operators, skew,
        };
        command.Validators.Add(result => RequireOneSource(result, operators, keys, [keys, nodes, urls, capacity, gateways, development]));
        command.SetAction(parsed =>
        {
            OperatorFile[] files = [.. (parsed.GetValue(operators) ?? []).Select(OperatorFile.Read)];
            IReadOnlyList<Uri> nodeUrls = files.Length > 0
                ? [.. files.Select(static file => new Uri(file.Node.Url))]
                : UrlsOf(parsed, nodes, urls);
            NetworkPlan plan = new()
            {
                Name = parsed.GetValue(name) ?? "walrus",
                Shards = (int)parsed.Number(shards, DefaultShards),
                Epoch = EpochOf(parsed.GetValue(epoch) ?? "1d")!.Value,
                NodeUrls = nodeUrls,
                Capacity = checked(Capacity(parsed, capacity) * nodeUrls.Count),
                Gateways = (int)parsed.Number(gateways, 1),
                Development = parsed.Has(development),
                OpenNetwork = parsed.Has(open),
                OrdersByCommittee = parsed.GetValue(ordering) is { } who ? who == "committee" : files.Length > 0,
            };
            RequirePossible(plan, files, parsed.GetValue(output)!);
            Genesis genesis = files.Length > 0
                ? OperatorFile.Assemble(files, plan.Name, plan.Shards, plan.Epoch)
                : Found(plan, parsed.GetValue(keys)!);
            if (parsed.GetValue(skew) is { } given)
                genesis = genesis.With(GovernedParameter.ChallengeSkewMillis, SkewOf(given)!.Value);
            console.Write(Write(genesis, parsed.GetValue(output)!, parsed.GetValue(keys), console.Error), parsed.WantsJson());
        });
        return command;
    }

    public static Option<string> CapacityOption() => QuantityOption(
        "--capacity", "BYTES", $"Encoded bytes that each node is willing to store; {DefaultCapacity} if not given.",
        static text => CapacityOf(text) is not null, "a size such as 500GB");

    public static long Capacity(ParseResult parsed, Option<string> option) => CapacityOf(parsed.GetValue(option) ?? DefaultCapacity)!.Value;

    private static void RequirePossible(NetworkPlan plan, OperatorFile[] files, string output)
    {
        if (plan.NodeUrls.Count > plan.Shards)
            throw new CommandFailedException(
                $"{plan.NodeUrls.Count} nodes are too many for {plan.Shards} shards.",
                "Give every node at least one shard: raise --n-shards.");
        if (Path.Exists(output))
            throw new CommandFailedException($"'{output}' already exists.", "Choose another name for the genesis file.");
        if (files.Length > 0 && !plan.OrdersByCommittee)
            throw new CommandFailedException("Independent operators order the ledger together.", "Use --ordering committee.");
        if (files.Length > MaxNodes)
            throw new CommandFailedException($"A genesis has at most {MaxNodes} operators.", "Let the others join later.");
        IEnumerable<string> unique = files.SelectMany(
            static file => new[] { $"name {file.Node.Name}", $"URL {file.Node.Url}", $"key {file.Node.BlsKey}" });
        if (unique.CountBy(static value => value).FirstOrDefault(static value => value.Value > 1).Key is { } shared)
            throw new CommandFailedException($"Two operators have the {shared}.", "Give each operator's file once.");
    }

    private static Genesis Found(NetworkPlan plan, string keys)
    {
        string[] newNodes = [.. Enumerable.Range(0, plan.NodeUrls.Count).Select(NetworkFounder.NodeName).Where(
            node => !OperatorCommand.HasKey(keys, node))];
        Genesis genesis = NetworkFounder.Found(plan, new KeyRing(keys, seed: null));
        foreach (string node in plan.OrdersByCommittee ? newNodes : [])
            VotingPermit.WriteForNewKey(keys, node);
        return genesis;
    }

    private static FieldReport Write(Genesis genesis, string output, string? keys, TextWriter warnings)
    {
        GenesisCheck.Require(genesis, new LedgerOptions().Possession);
        DurableFile.Create(output, BcsFormat.ToBytes(genesis));
        if (ChallengeSettings.Of(genesis).ExplainAbsence() is { } reason)
            warnings.WriteLine($"Warning: {reason}");
        if (ShardWarnings.Of(genesis) is { } rounding)
            warnings.WriteLine($"Warning: {rounding} Raise --n-shards.");
        FieldReport report = new FieldReport()
            .Add("networkId", NetworkId.Of(genesis).ToString())
            .Add("nodes", (long)genesis.Nodes.Length)
            .Add("shards", (long)genesis.Shards)
            .Add("genesis", output);
        return keys is null ? report : report.Add("keys", keys);
    }

    private static ulong? SkewOf(string text) =>
        Quantity.TryParseDuration(text, out TimeSpan skew) && skew.TotalMilliseconds is >= 5 and <= 10_000
            ? (ulong)skew.TotalMilliseconds
            : null;

    private static IReadOnlyList<Uri> UrlsOf(ParseResult parsed, Option<string> nodes, Option<string[]> urls)
    {
        string[] given = parsed.GetValue(urls) ?? [];
        int count = (int)parsed.Number(nodes, given.Length > 0 ? given.Length : DefaultNodes);
        if (given.Length == 0)
            return [.. Enumerable.Range(0, count).Select(static index => new Uri($"http://127.0.0.1:{FirstPort + index}"))];
        if (given.Length != count)
            throw new CommandFailedException($"There are {given.Length} URLs for {count} nodes.", "Give --node-url once for each node.");
        return [.. given.Select(static text => NetworkOptions.Find(text)
            ?? throw new CommandFailedException(
                $"Invalid value '{text}' for --node-url.", "Expected a URL that begins with http:// or https://."))];
    }

    private static TimeSpan? EpochOf(string text) =>
        Quantity.TryParseDuration(text, out TimeSpan duration) && duration >= ShortestEpoch ? duration : null;

    /// <summary>Checks that the command line specifies either operator files, or a single owner's keys and options, but not both.</summary>
    private static void RequireOneSource(CommandResult result, Option operators, Option keys, Option[] ofOneOwner)
    {
        if (!IsGiven(operators) && result.GetResult(keys) is null)
            result.AddError("Option '--keys' is required.");
        else if (IsGiven(operators) && ofOneOwner.FirstOrDefault(IsGiven) is { } clash)
            result.AddError($"Option '{clash.Name}' cannot be used with --operator.");

        bool IsGiven(Option option) => result.GetResult(option) is { Implicit: false };
    }

    private static long? CapacityOf(string text) =>
        Quantity.TryParseSize(text, out long bytes) && bytes is > 0 and < 1L << 54 ? bytes : null;

    private static Option<string> QuantityOption(string name, string help, string description, Func<string, bool> isGood, string form)
    {
        Option<string> option = new(name) { Description = description, HelpName = help };
        option.Validators.Add(result =>
        {
            if (result.Tokens.Count == 1 && !isGood(result.Tokens[0].Value))
                result.AddError($"Invalid value '{result.Tokens[0].Value}' for {name}: expected {form}.");
        });
        return option;
    }
}
