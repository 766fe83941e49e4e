using System.CommandLine;
using System.Text.Json;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.S3;
using Walrus.Client.Text;

namespace Walrus.Cli.S3;

/// <summary>Implements <c>walrus s3 key</c>.</summary>
internal sealed class KeyCommand(CommandConsole console)
{
    private const string StandardInput = "-", None = "none", Never = "never";

    private readonly Option<string> _name = CreateOption("--name", "NAME", "A label, such as the application's name.");

    private readonly Option<string> _user = CreateOption(
        "--user", "NAME", "User whose buckets the key can access; the bucket's owner, or admin, if not given.");

    private readonly Option<string[]> _buckets = new("--bucket")
    {
        Description = "Limit the key to this bucket. Can be repeated.",
        HelpName = "NAME",
    };

    private readonly Option<string> _readOnly = Flag.Create("--read-only", "The key may only list and read.");

    private readonly Option<string> _policy = CreateOption("--policy", "FILE", "Limit the key to what this JSON policy allows.");

    private readonly Option<string> _expires =
        CreateOption("--expires", "WHEN", "End of the key: a duration such as 90d, a time, or never. UTC unless it has an offset.").Accept(
            static text => text == Never || ParseEnd(text, DateTimeOffset.UnixEpoch) is not null,
            "a duration such as 90d, 3mo (months) or 3m (minutes), or 2030-01-31T12:00:00Z");

    private readonly Option<string> _accessKey = CreateOption("--access-key", "ID", "The key's id; generated if not given.");

    private readonly Option<string> _secretFile = CreateOption(
        "--secret-key-file", "FILE", "File with the secret, or - for standard input; generated if not given.");

    public static Command Create(CommandConsole console) => new("key", "Manages access keys. Needs the root key.")
    {
        new KeyCommand(console).CreateKey(),
        new KeyCommand(console).SetKey(),
        new Command("list", "Lists the keys, without their secrets.")
            .Calls(console, async (s3, _, stop) => Describe(await s3.ListKeysAsync(stop), console.Clock.GetUtcNow())),
        DeleteKey(console),
    };

    // Reject values that look like options. Otherwise, `--name --read-only` would create a key named "--read-only" with write access.
    private static Option<string> CreateOption(string name, string helpName, string description) =>
        new Option<string>(name) { Description = description, HelpName = helpName }
            .Accept(static text => !text.StartsWith("--", StringComparison.Ordinal), helpName == "NAME" ? "a name" : "a value");

    /// <summary>Parses a duration or a date.</summary>
    private static DateTimeOffset? ParseEnd(string text, DateTimeOffset now)
    {
        // Other tools read "3M" as three months.
        if (!text.EndsWith('M') && Quantity.TryParseDuration(text, out TimeSpan duration))
            return duration < DateTimeOffset.MaxValue - now ? now + duration : DateTimeOffset.MaxValue;
        return TimeText.Parse(text);
    }

    private static Report Describe(S3KeyBody[] keys, DateTimeOffset now)
    {
        TextTable table = new("ACCESS KEY", "USER", "RIGHTS", "CREATED", "NAME", "EXPIRES", "LAST USED");
        foreach (S3KeyBody key in keys)
        {
            string created = key.Created is { } time ? HumanText.Time(time) : key.IsDeclared ? "declared" : "";
            string end = key.Expires is { } expires ? HumanText.Time(expires) + (key.HasExpired(now) ? " (expired)" : "") : "";
            string lastUsed = key.LastUsed is { } used ? HumanText.Time(used) : "";
            table.Add(key.AccessKey, key.User, key.Rights(), created, key.Name ?? "", end, lastUsed);
        }

        return new Report(table.WriteTo, json => JsonSerializer.Serialize(json, keys, S3Json.Default.S3KeyBodyArray));
    }

    private static Command DeleteKey(CommandConsole console)
    {
        Argument<string> id = new("ACCESS_KEY") { Description = "The key, as `walrus s3 key list` shows it." };
        return new Command("delete", "Deletes a key. It and its presigned links stop working at once.") { id }
            .Calls(console, async (s3, parsed, cancellationToken) =>
            {
                await s3.DeleteKeyAsync(parsed.GetRequiredValue(id), cancellationToken);
                return new FieldReport().Add("deleted", parsed.GetValue(id));
            });
    }

    private Command CreateKey() =>
        new Command("create", "Creates a key. Its secret is shown only once.")
            { _name, _user, _buckets, _readOnly, _policy, _expires, _accessKey, _secretFile }.Calls(console, CreateKeyAsync);

    private async Task<IReport> CreateKeyAsync(S3Client s3, ParseResult parsed, CancellationToken cancellationToken)
    {
        S3KeyOrder order = new(
            parsed.GetValue(_name), parsed.GetValue(_accessKey), ReadFile(parsed, _secretFile)?.Trim(), parsed.GetValue(_user),
            parsed.GetResult(_buckets) is null ? null : parsed.GetValue(_buckets), parsed.Has(_readOnly), ReadFile(parsed, _policy),
            parsed.GetValue(_expires) is { } end ? ParseEnd(end, console.Clock.GetUtcNow()) : null);
        S3KeyBody key = await s3.CreateKeyAsync(order, cancellationToken);

        // Do not print a secret that the user supplied, because the output often ends up in a log.
        return await ReportAsync(order.SecretKey is null ? key : key with { SecretKey = null });
    }

    private Command SetKey()
    {
        Argument<string> id = new("ACCESS_KEY") { Description = "The key, as `walrus s3 key list` shows it." };
        _policy.Description = "Replace the key's policy with this JSON file, or remove it with none.";
        Command command = new("set", "Changes a key's name, policy or end. Its secret stays.") { id, _name, _policy, _expires };
        command.Validators.Add(result =>
        {
            if (new[] { _name, _policy, _expires }.All(option => result.GetResult(option) is null))
                result.AddError("Give --name, --policy or --expires.");
        });
        return command.Calls(console, async (s3, parsed, cancellationToken) =>
        {
            (string? end, bool removesPolicy) = (parsed.GetValue(_expires), parsed.GetValue(_policy) == None);
            S3KeyChange change = new(
                parsed.GetValue(_name), removesPolicy ? null : ReadFile(parsed, _policy),
                end is null ? null : ParseEnd(end, console.Clock.GetUtcNow()), removesPolicy, end == Never);
            return await ReportAsync(await s3.ChangeKeyAsync(parsed.GetRequiredValue(id), change, cancellationToken));
        });
    }

    private async Task<IReport> ReportAsync(S3KeyBody key)
    {
        foreach (string warning in key.Warnings ?? [])
            await console.Error.WriteLineAsync($"warning: {warning.Visible()}");
        FieldReport text = new FieldReport().Add("access key", key.AccessKey).Add("secret key", key.SecretKey).Add("name", key.Name)
            .Add("user", key.User).Add("rights", key.Rights()).Add("expires", key.Expires is { } expires ? HumanText.Time(expires) : null);
        return new Report(text.WriteText, json => JsonSerializer.Serialize(json, key, S3Json.Default.S3KeyBody));
    }

    private string? ReadFile(ParseResult parsed, Option<string> option)
    {
        if (parsed.GetValue(option) is not { } path)
            return null;

        try
        {
            using Stream file = path == StandardInput ? console.OpenInput() : File.OpenRead(path);
            return S3KeyOrder.ReadText(file);
        }
        catch (Exception ex) when (ex is FileNotFoundException or DirectoryNotFoundException or ArgumentException)
        {
            // The user may have passed the secret itself instead of a path, so do not print the value.
            throw new CommandFailedException($"The file of {option.Name} does not exist.", "Name a file, or - for standard input.");
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            throw new CommandFailedException($"The file of {option.Name} cannot be read: {ex.Message}", "Check the file's path.");
        }
    }
}
