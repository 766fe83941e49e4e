using Microsoft.Extensions.DependencyInjection;
using Walrus.Hosting.Options;
using Walrus.Runtime.Operations.Outlook;
using Walrus.S3;
using Walrus.S3.Catalog;
using Walrus.S3.Model;

namespace Walrus.Hosting.Serving;

/// <summary>
/// Offers to convert the compact buckets of a server whose default has become balanced, because it has grown from one disk to several.
/// </summary>
internal sealed class ConversionOffer(IServiceProvider services) : IOutlookSource
{
    /// <summary>Adds the offer, unless the operator has chosen an encoding.</summary>
    public static void AddIfDefaultIsBalanced(IServiceCollection services, ServerOptions options)
    {
        if (options is { S3Settings.Encoding: BucketEncoding.Balanced, Served: { } server }
            && !server.Settings.Options.ContainsKey("s3-encoding")
            && ServePlan.PrefersBalanced(server.Settings.Disks.Length, options.Nodes ?? 0))
            services.AddSingleton<IOutlookSource>(static provider => new ConversionOffer(provider));
    }

    public async ValueTask<IReadOnlyList<OutlookEntry>> ReadOutlookAsync(CancellationToken cancellationToken)
    {
        if (!await HasCompactBucketAsync())
            return [];
        const string State = "Some buckets are compact. Balanced ones would survive the loss of half of the disks, at 2.1 times the size.";
        OutlookEntry offer = new(OutlookKind.Setting, "s3_encoding", "The encoding of buckets", State)
        {
            IsAtRisk = true,
            IsForOperator = false,
            Remedy = "Run `walrus s3 bucket set NAME --encoding balanced` for each of them, and take a new backup "
                + "when they are converted. To hide this notice instead, name the encoding of new buckets with --s3-encoding.",
        };
        return [offer];
    }

    private async Task<bool> HasCompactBucketAsync()
    {
        // A query would create the database of a server on which S3 is never used.
        if (services.GetService<ISqlEngine>() is not { MayExist: true })
            return false;
        try
        {
            CatalogDatabase catalog = services.GetRequiredService<CatalogDatabase>();
            return (await catalog.QueryAsync(BucketEncodings.ListUsedAsync)).Contains(BucketEncoding.Compact);
        }
        catch (S3Exception)
        {
            // The catalog reports its own failures.
            return false;
        }
    }
}
