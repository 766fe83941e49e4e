using System.CommandLine;
using Walrus.Cli.Blobs;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Cli.Storing;
using Walrus.Client.Ledger;
using Walrus.Client.Storing;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Sdk;

namespace Walrus.Cli.Publishing;

/// <summary><c>walrus publish DIR</c>: stores a folder under one id, and prints its URL.</summary>
internal sealed class PublishCommand(CommandConsole console)
{
    private readonly Argument<string> _folder = new Argument<string>("DIR") { Description = "The folder to publish." }.AcceptFile();
    private readonly Lifetime _lifetime = new();
    private readonly KeepOption _keep = new();
    private readonly Option<string> _site = new Option<string>("--site")
    {
        Description = "Show the collection at this site of the account. A new name creates a site.",
        HelpName = "NAME|ID",
    }.Accept(SiteCommand.IsNameOrId, SiteCommand.NameOrId);

    private readonly Option<string> _previous = new Option<string>("--previous")
    {
        Description = "Send only what this collection lacks; by default the site's, or the last one published from this folder.",
        HelpName = "ID",
    }.AcceptBlobId();

    private readonly Option<string> _name = new Option<string>("--name")
    {
        Description = "A public name for lists and the dashboard; by default that of the site or the folder, or none if it is private.",
        HelpName = "NAME",
    }.Accept(static text => text.Length <= FileHeaders.MaxLength, $"at most {FileHeaders.MaxLength} characters");

    private readonly FolderOptions _files = new();
    private readonly EncryptionOption _key = new("Make it private: encrypt its files and their names with the key in this file.");
    private readonly Option<string> _public = Flag.Create("--public", "Publish in the clear although an earlier version is private.");

    private readonly Option<string> _state = new("--state")
    {
        Description = "The file that records progress and the last version; by default one for each folder, in the user's data.",
        HelpName = "FILE",
    };

    private readonly Option<string> _encoding = EncodingOption.Create(
        "By default that of the previous version, or else full. "
        + "Balanced takes half of the space, and compact a third. They need more nodes.");

    private readonly Option<string> _permanent = Flag.Create("--permanent", "Not even its owner can delete it before it expires.");
    private readonly Option<string> _allowSecrets =
        Flag.Create(SecretFiles.Override, "Publish files that hold secret keys, although anyone can read them.");
    private readonly Option<string> _allowLeftovers =
        Flag.Create("--allow-leftovers", "Send less by reusing packs that hold removed or changed files, which stay readable.");
    private readonly Option<string> _dryRun = Flag.Create("--dry-run", "Only show what would be sent, and the price.");
    private readonly Option<string> _yes = SharedOptions.Yes();

    public Command Create()
    {
        Command command = new("publish", "Publishes a folder under one id, and prints its URL.")
        {
            _folder, _site, _keep.Option, _keep.MaxCost, _keep.AllowShorter, _permanent, _encoding, _previous, _name,
            _public, _files.Ignore, _files.FollowLinks, _allowSecrets, _allowLeftovers, _state, _dryRun, _yes,
        };
        _lifetime.AddTo(command);
        command.Validators.Add(result =>
        {
            if (result.GetResult(_public) is not null && _key.IsGiven(result))
                result.AddError($"Use either {_public.Name} or {EncryptionOption.Name}.");
        });
        ClientOptions client = new(AccountUse.MayOwn) { Stores = true, NeedAccount = [_site, _keep.Option], Encryption = _key };
        return client.Runs(command, console, PublishAsync);
    }

    private static FieldReport Describe(PublishedCollection published, Uri? url, WalrusSite? site, Uri? gatewayUrl) => new FieldReport()
        .Add("url", url?.AbsoluteUri)
        .Add("gateway url", gatewayUrl?.AbsoluteUri)
        .Add("site id", site?.Id.ToString())
        .Add("collection id", published.Id.ToString())
        .Add("access", url is null ? "private; nobody can read it without the key" : null)
        .Add("content digest", published.ContentDigest)
        .Add("files", $"{published.FileCount} ({HumanText.Size(published.Size)})")
        .Add("encoding", published.Encoding.ToName())
        .Add("sent", HumanText.Size(published.UploadedBytes))
        .AddLifetime(published.Status)
        .Add("cost", HumanText.Wal(published.Cost));

    private static FieldReport ToJson(PublishedCollection published, Uri? url, WalrusSite? site, Uri? gatewayUrl) => new FieldReport()
        .Add("collectionId", published.Id.ToString())
        .Add("url", url?.AbsoluteUri)
        .Add("gatewayUrl", gatewayUrl?.AbsoluteUri)
        .Add("siteId", site?.Id.ToString())
        .Add("private", url is null)
        .Add("contentDigest", published.ContentDigest)
        .Add("files", published.FileCount)
        .Add("size", published.Size)
        .Add("encoding", published.Encoding.ToName())
        .Add("uploadedBytes", published.UploadedBytes)
        .Add("cost", (long)published.Cost)
        .AddLifetimeJson(published.Status);

    private static Epoch EndOf(CollectionStatus status) => new(Math.Max(status.EndEpoch.Value, status.Kept?.EndEpoch.Value ?? 0));

    private static string PriceOf(Publication plan)
    {
        string own = plan.AccountCost > 0 ? $", and the account about {HumanText.Wal(plan.AccountCost)}" : "";
        string packs = plan.Encoding == EncodingType.RS2 ? "" : $" in {plan.Encoding.ToName()} packs";
        string saving = plan.LeftoversWouldSave > 0
            ? $" --allow-leftovers would send {HumanText.Size(plan.LeftoversWouldSave)} less, but keep removed bytes in the packs."
            : "";
        return $"{HumanText.Size(plan.NewBytes)} to send for {HumanText.Count(plan.FileCount, "file")}{packs}. "
            + $"The gateway pays about {HumanText.Wal(plan.StoreCost)}{own}, to last until {HumanText.Time(plan.LastsUntil)}.{saving}";
    }

    private static Report ReportPlan(Publication plan, ShorteningNotice? shortening) => new(
        output => output.WriteLine(PriceOf(plan)),
        new FieldReport()
            .Add("private", plan.IsPrivate)
            .Add("contentDigest", plan.Digest.ToString())
            .Add("files", plan.FileCount)
            .Add("size", plan.Size)
            .Add("encoding", plan.Encoding.ToName())
            .Add("uploadedBytes", plan.NewBytes)
            .Add("leftoversWouldSave", plan.LeftoversWouldSave)
            .Add("cost", long.CreateSaturating((UInt128)plan.StoreCost + plan.AccountCost))
            .AddObject("shortened", shortening?.ToJson())
            .WriteJson);

    /// <summary>A folder counts as private from the start of a private run to the end of a public one.</summary>
    private static async Task<PublishedCollection> RunAsync(Publication plan, FolderRecords records, CancellationToken cancellationToken)
    {
        if (plan.IsPrivate)
            records.MarkPrivate();
        PublishedCollection published = await plan.RunAsync(cancellationToken);
        if (!plan.IsPrivate)
            records.MarkPublic();
        return published;
    }

    /// <summary>Whether the user has said how long a site with this lifespan should last. Epochs say nothing about a kept site.</summary>
    private bool MayShorten(Lifespan? life, ParseResult parsed) =>
        _keep.MayShorten(parsed) || (_lifetime.IsGiven(parsed) && life is not { IsKept: true });

    /// <summary>Returns the lifetime. By default, a new version lasts at least as long as a site that is not kept.</summary>
    private uint EpochsFor(Lifespan? life, NetworkDetails network, ParseResult parsed)
    {
        uint epochs = _lifetime.EpochsFrom(parsed, network);
        return life is { IsKept: false } && !MayShorten(life, parsed)
            ? (uint)Math.Clamp((long)life.End.Value - network.Info.Epoch.Value, epochs, network.Info.MaxEpochsAhead)
            : epochs;
    }

    private async Task<Publication> PlanAsync(
        WalrusClient walrus, FolderScan scan, PublishOptions options, CancellationToken cancellationToken)
    {
        Publication plan;
        // Collect the warnings, and print them after the progress line has ended.
        List<string> warnings = [];
        using (var hashing = ProgressLine.Start(console, "Reading", scan.Size))
            plan = await walrus.Collections.PlanAsync(scan.Files, options, hashing, warnings.Add, cancellationToken);
        foreach (string warning in warnings)
            console.Error.WriteLine($"Warning: {warning.Visible()}");
        return plan;
    }

    private async Task<IReport> PublishAsync(ClientSession session, ParseResult parsed, CancellationToken cancellationToken)
    {
        FolderScan scan = _files.Scan(parsed.GetValue(_folder)!, parsed);
        FolderChecks.Run(scan, parsed.Has(_allowSecrets), console);
        NetworkDetails network = await session.Gateway.Ledger.GetDetailsAsync(cancellationToken);
        string? siteName = parsed.GetValue(_site);
        WalrusSite? site = siteName is null ? null : await SiteCommand.FindAsync(session.Walrus, siteName, cancellationToken);
        Lifespan? life = site is null ? null : await session.Walrus.Collections.Lifespans.FindAsync(site.CollectionId, cancellationToken);

        string? usualName = session.HasKey ? null : (site is null ? siteName : site.Name) ?? scan.Name;
        FolderRecords records = new(scan.Root, console);
        using TransferLine uploading = new(console, "Publishing");
        PublishOptions options = new()
        {
            Name = parsed.GetValue(_name) ?? usualName,
            Public = parsed.Has(_public),
            Epochs = EpochsFor(life, network, parsed),
            Permanent = parsed.Has(_permanent),
            Encoding = EncodingOption.Find(parsed, _encoding),
            AllowLeftovers = parsed.Has(_allowLeftovers),
            KeepUntil = await _keep.FindEndAsync(session, site, parsed, cancellationToken),
            Previous = parsed.GetValue(_previous) is { } previous ? BlobId.Parse(previous) : site?.CollectionId,
            Replaces = site?.CollectionId,
            StateFile = parsed.GetValue(_state) ?? records.FindStateFile(network, session.Account),
            IsOfPrivateFolder = records.IsPrivate,
            Progress = uploading,
        };
        Publication plan = await PlanAsync(session.Walrus, scan, options, cancellationToken);
        ShorteningNotice? shortening = site is null ? null : _keep.CheckShortening(site, life, plan.End, EpochCalendar.Of(network), parsed);
        _keep.RequireWithinLimit(plan.AccountCost, parsed);
        if (parsed.Has(_dryRun))
            return ReportPlan(plan, shortening);

        console.Error.WriteLine(PriceOf(plan));
        if (options.KeepUntil is not null)
            KeepCommand.RequireConsent(console, parsed.Has(_yes));
        // Updating a site requires WAL, so check the balance before the upload.
        if (siteName is not null)
            await session.Walrus.Account.RequireBalanceAsync(1, cancellationToken);
        PublishedCollection published = await RunAsync(plan, records, cancellationToken);
        uploading.Finish();

        WalrusSiteClient sites = session.Walrus.Sites;
        if (site is not null)
            site = await sites.RepointAsync(site.Id, published.Id, EndOf(published.Status), MayShorten(life, parsed), cancellationToken);
        else if (siteName is not null)
            site = await sites.RegisterAsync(published.Id, siteName, cancellationToken);
        return await ReportAsync(session, published, site, plan.IsPrivate, cancellationToken);
    }

    private async Task<IReport> ReportAsync(
        ClientSession session, PublishedCollection published, WalrusSite? site, bool isPrivate, CancellationToken cancellationToken)
    {
        FieldReport? shortened = ShorteningNotice.Report(site, console);
        // No gateway serves a private collection, so it has no URLs.
        Uri? url = isPrivate ? null : site is null ? published.Url : await session.Walrus.Sites.GetUrlAsync(site.Id, cancellationToken);
        Uri? gatewayUrl = isPrivate ? null : new(session.Gateway.Http.BaseAddress!, $"/v1/collections/{published.Id}/");
        FieldReport json = ToJson(published, url, site, gatewayUrl).AddObject("shortened", shortened);
        return new Report(Describe(published, url, site, gatewayUrl).WriteText, json.WriteJson);
    }
}

/// <summary>A progress line for a transfer whose size is known only once it has begun.</summary>
internal sealed class TransferLine(CommandConsole console, string label) : IProgress<TransferProgress>, IDisposable
{
    private readonly Lock _starting = new();
    private ProgressLine? _line;

    public void Report(TransferProgress value)
    {
        lock (_starting)
            _line ??= ProgressLine.Start(console, label, value.TotalBytes);
        _line?.Report(value.Bytes);
    }

    /// <summary>Ends the progress line, so that it cannot overwrite later output.</summary>
    public void Finish()
    {
        _line?.Dispose();
        _line = null;
    }

    public void Dispose() => Finish();
}
