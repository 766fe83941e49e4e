using Walrus.Cli.Output;
using Walrus.Sdk;

namespace Walrus.Cli.Publishing;

/// <summary>The details of a site that the commands display.</summary>
internal sealed record SiteRow(WalrusSite Site, Uri Url, Lifespan? Lifespan, EpochCalendar Calendar)
{
    public static string[] Header => ["NAME", "URL", "COLLECTION ID", "SITE ID", "STORED UNTIL"];

    private string Until => LifetimeFields.Describe(Lifespan, Calendar);

    public static async Task<SiteRow> ReadAsync(
        CommandConsole console, WalrusClient walrus, WalrusSite site, EpochCalendar calendar, CancellationToken cancellationToken)
    {
        Uri url = await walrus.Sites.GetUrlAsync(site.Id, cancellationToken);
        Lifespan? lifespan = await walrus.Collections.Lifespans.FindAsync(site.CollectionId, cancellationToken);
        LifetimeFields.WarnIfUnchecked(console, site.CollectionId, lifespan);
        return new SiteRow(site, url, lifespan, calendar);
    }

    public string[] ToCells() => [Site.Name ?? "", Url.AbsoluteUri, Site.CollectionId.ToString(), Site.Id.ToString(), Until];

    public FieldReport ToText() => new FieldReport()
        .Add("url", Url.AbsoluteUri)
        .Add("site id", Site.Id.ToString())
        .Add("collection id", Site.CollectionId.ToString())
        .Add("previous", Site.PreviousCollectionId?.ToString())
        .Add("stored until", Until);

    public FieldReport ToJson() => new FieldReport()
        .Add("siteId", Site.Id.ToString())
        .Add("name", Site.Name)
        .Add("url", Url.AbsoluteUri)
        .Add("collectionId", Site.CollectionId.ToString())
        .Add("previousCollectionId", Site.PreviousCollectionId?.ToString())
        .AddLifespanJson(Lifespan, Calendar);
}
