using System.CommandLine;
using System.Xml.Linq;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.S3;
using Walrus.Client.Text;

namespace Walrus.Cli.S3;

/// <summary>
/// The options of <c>walrus s3 bucket set</c>, which set the encoding, the quota and undo, and offer shortcuts for common S3 settings.
/// </summary>
internal sealed class BucketSetOptions
{
    private const string None = "none";

    private static readonly string[] BrowserMethods = ["GET", "HEAD", "PUT", "POST", "DELETE"];

    private readonly Argument<string> _name = new("NAME") { Description = "The bucket." };

    private readonly Option<string> _quota = new("--quota")
    {
        Description = "Size limit for all versions and open uploads, such as 10GiB, or none. Needs the root key.",
        HelpName = "SIZE",
    };

    private readonly Option<string> _versioning = new("--versioning")
    {
        Description = "Keep overwritten and deleted objects as versions.",
        HelpName = "on|suspended",
    };

    private readonly Option<string> _origins = new("--cors-origin")
    {
        Description = "Web pages that may call the bucket, separated by commas, or none. Replaces its CORS rules.",
        HelpName = "URL",
    };

    private readonly Option<string> _encoding = CreateEncodingOption(
        "Convert the bucket in the background. Earlier backups will no longer cover it. Needs the root key.");

    private readonly Option<string> _undo = CreateUndoOption(
        "Keep deleted and overwritten objects this long for `walrus s3 rewind`, and then remove them. Needs the root key.");

    private readonly Option<string> _yes = SharedOptions.Yes();

    private readonly CommandConsole _console;

    public BucketSetOptions(CommandConsole console)
    {
        _console = console;
        _quota.Accept(static text => ParseQuota(text) is not null, "a size such as 10GiB, or none");
        _versioning.Accept(static text => text is "on" or "suspended", "on or suspended");
        _origins.Accept(static text => text == None || Split(text).All(IsOrigin), "an origin such as https://app.example, or none");
        Command = new Command("set", "Changes a bucket's encoding, quota, undo, versioning or CORS rules.")
            { _name, _encoding, _quota, _undo, _versioning, _origins, _yes };
        Command.Validators.Add(result =>
        {
            if (Array.TrueForAll([_encoding, _quota, _undo, _versioning, _origins], option => result.GetResult(option) is null))
                result.AddError("Name a setting to change: --encoding, --quota, --undo, --versioning or --cors-origin.");
            if (result.GetResult(_versioning)?.Tokens is [{ Value: "suspended" }]
                && result.GetResult(_undo)?.Tokens is [{ Value: not UndoPeriod.Off }])
                result.AddError("--undo needs versioning, so it cannot be combined with --versioning suspended.");
        });
    }

    public Command Command { get; }

    public static Option<string> CreateEncodingOption(string description) =>
        new Option<string>("--encoding") { Description = description, HelpName = "full|balanced|compact" }
            .Accept(static text => text is "full" or "balanced" or "compact", "full, balanced or compact");

    public static Option<string> CreateUndoOption(string description) =>
        new Option<string>("--undo") { Description = description, HelpName = "DURATION|off" }
            .Accept(static text => UndoPeriod.TryParse(text) is not null, UndoPeriod.Expected);

    public async Task<IReport> ApplyAsync(S3Client s3, ParseResult parsed, CancellationToken cancellationToken)
    {
        string bucket = parsed.GetRequiredValue(_name);
        TimeSpan? period = UndoPeriod.TryParse(parsed.GetValue(_undo));
        if (period is not null && await FindAsync(s3, bucket, cancellationToken) is { } before)
            await UndoChange.ConfirmAsync(_console, s3, before, period.Value, parsed.Has(_yes), cancellationToken);

        FieldReport report = new FieldReport().Add("name", bucket);
        if (parsed.GetValue(_encoding) is { } encoding)
        {
            await s3.SetEncodingAsync(bucket, encoding, cancellationToken);
            await _console.Error.WriteLineAsync(
                $"warning: {S3Extensions.EncodingWarning} `walrus s3 status` shows the progress.", CancellationToken.None);
            report.Add("encoding", encoding);
        }

        if (parsed.GetValue(_quota) is { } quota)
        {
            await s3.SetQuotaAsync(bucket, ParseQuota(quota)!.Value, cancellationToken);
            report.Add("quota", quota);
        }

        if (period is not null)
        {
            await s3.SetUndoAsync(bucket, period.Value, cancellationToken);
            report.Add("undo", parsed.GetValue(_undo));
        }

        if (parsed.GetValue(_versioning) is { } versioning)
        {
            S3UndoBody? ended = versioning == "on" ? null : (await FindAsync(s3, bucket, cancellationToken))?.Undo;
            if (ended is { RefusesDeletions: true })
                throw new CommandFailedException($"The undo of '{bucket}' needs versioning.", "With the root key, add --undo off.");
            XElement document = new("VersioningConfiguration", new XElement("Status", versioning == "on" ? "Enabled" : "Suspended"));
            await s3.SetBucketAsync(bucket, "versioning", $"{document}", cancellationToken);
            report.Add("versioning", versioning).Add("undo", ended is null ? null : UndoPeriod.Off);
        }

        if (parsed.GetValue(_origins) is { } origins)
        {
            await s3.SetBucketAsync(bucket, "cors", origins == None ? null : DescribeCors(origins), cancellationToken);
            report.Add("origins", origins);
        }

        return report;
    }

    private static async Task<S3BucketBody?> FindAsync(S3Client s3, string bucket, CancellationToken cancellationToken) =>
        Array.Find((await s3.GetStatusAsync(cancellationToken)).Buckets, found => found.Name == bucket);

    private static long? ParseQuota(string text) => text == None ? 0
        : (Quantity.TryParseSize(text, out long bytes) || Quantity.TryParseSizeWithUnit(text, out bytes)) && bytes > 0 ? bytes
        : null;

    /// <summary>Splits a list of origins and removes trailing slashes, because browsers send origins without them.</summary>
    private static IEnumerable<string> Split(string origins) => origins.Split(',').Select(static origin => origin.Trim().TrimEnd('/'));

    private static bool IsOrigin(string text) => text == "*" || text.Split('/') is [[_, .., ':'], "", [_, ..]];

    /// <summary>
    /// Builds the CORS configuration. It exposes the ETag header, because a page needs each part's ETag to complete a multipart upload.
    /// </summary>
    private static string DescribeCors(string origins)
    {
        XElement rule = new(
            "CORSRule", Split(origins).Select(static origin => new XElement("AllowedOrigin", origin)),
            BrowserMethods.Select(static method => new XElement("AllowedMethod", method)),
            new XElement("AllowedHeader", "*"), new XElement("ExposeHeader", "ETag"));
        return $"{new XElement("CORSConfiguration", rule)}";
    }
}
