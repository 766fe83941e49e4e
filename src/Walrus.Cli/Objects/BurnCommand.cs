using System.CommandLine;
using Walrus.Cli.Network;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.Ledger;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Publishing;
using Walrus.Ledger.Transactions;
using Command = System.CommandLine.Command;

namespace Walrus.Cli.Objects;

/// <summary><c>walrus burn-blobs</c>: destroys blob objects that an account no longer needs.</summary>
internal static class BurnCommand
{
    public static Command Create(CommandConsole console)
    {
        Option<string[]> objects = new Option<string[]>("--object-ids")
        {
            Description = "Destroy these blob objects.",
            HelpName = "ID",
            AllowMultipleArgumentsPerToken = true,
            Arity = ArgumentArity.OneOrMore,
        }.AcceptObjectIds();
        Option<string> all = Flag.Create("--all", "Destroy all blob objects of the account, except its sites.");
        Option<string> expired = Flag.Create("--all-expired", "Destroy all expired blob objects.");
        Option<string> yes = SharedOptions.Yes();
        Command command = new("burn-blobs", "Destroys blob objects and their attributes. The network keeps the blobs until they expire.")
        {
            objects, all, expired, yes,
        };
        command.Validators.Add(result =>
        {
            if (new Option[] { objects, all, expired }.Count(option => result.GetResult(option) is not null) != 1)
                result.AddError($"Use one of {objects.Name}, {all.Name} and {expired.Name}.");
        });
        return command.Signs(console, async (session, parsed, cancellationToken) =>
        {
            NetworkDetails network = await session.Gateway.Ledger.GetDetailsAsync(cancellationToken);
            List<LedgerBlob> blobs = parsed.GetValue(objects) is { Length: > 0 } ids ? await FindAsync(session, ids, cancellationToken)
                : await ListAsync(session, blob => !IsSite(blob) && (parsed.Has(all) || blob.IsOver(network)), cancellationToken);
            bool agreed = blobs.Count == 0 || parsed.Has(yes) || console.ConfirmLoss("Destroy", blobs, network);
            return ToReport(agreed ? await BurnAsync(session, blobs, cancellationToken) : []);
        });
    }

    // Returns whether the object represents a site. A site keeps working after its object expires, until the object is destroyed.
    private static bool IsSite(LedgerBlob blob) => SitePointer.Of(BlobAttributes.From(blob.Attributes)) is not null;

    private static async Task<List<LedgerBlob>> FindAsync(AccountSession session, string[] ids, CancellationToken cancellationToken)
    {
        List<LedgerBlob> blobs = [];
        foreach (ObjectId id in ids.Select(ObjectId.Parse).Distinct())
            blobs.Add(await session.Gateway.Ledger.RequireBlobAsync(id, cancellationToken));
        return blobs;
    }

    private static async Task<List<LedgerBlob>> ListAsync(
        AccountSession session, Func<LedgerBlob, bool> isWanted, CancellationToken cancellationToken)
    {
        List<LedgerBlob> blobs = [];
        await foreach (LedgerBlob blob in session.Owned.GetBlobsAsync(cancellation: cancellationToken))
        {
            if (isWanted(blob))
                blobs.Add(blob);
        }

        return blobs;
    }

    private static async Task<List<LedgerBlob>> BurnAsync(
        AccountSession session, List<LedgerBlob> blobs, CancellationToken cancellationToken)
    {
        int burned = 0;
        try
        {
            foreach (LedgerBlob[] some in blobs.Chunk(TransactionLimits.MaxCommands))
            {
                await session.SubmitAsync(some.Select(static blob => new BurnBlob(blob.Id)), cancellationToken);
                burned += some.Length;
            }

            return blobs;
        }
        catch (Exception ex) when (burned > 0 && NetworkFailure.Explain(ex) is { } explained)
        {
            throw new CommandFailedException(
                $"Only {burned} of {blobs.Count} blob objects were destroyed. {explained.Message}", explained.Next);
        }
    }

    private static Report ToReport(List<LedgerBlob> burned) => new(
        output => output.WriteLine($"Destroyed {HumanText.Count(burned.Count, "blob object")}."),
        json => BlobObjects.WriteJson(json, burned));
}
