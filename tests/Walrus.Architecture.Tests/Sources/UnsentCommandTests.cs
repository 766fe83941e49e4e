using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Walrus.Architecture.Tests.Sources;

/// <summary>A rule of the ledger that nothing sends is not a feature yet. This lists each such command, with the reason.</summary>
[Scenario]
public sealed class UnsentCommandTests
{
    private const string Pools = "Storage pools mirror the reference's contracts. The gateway, S3 and collections store single blobs.";
    private const string Upgrades = "Each operator installs the software, so only the vote on its digest is sent.";
    private const string DenyLists = "A gateway blocks content with its own blocklist. No node keeps a deny list on the ledger.";
    private const string SubsidyPool = "The pool pays only at rates that the foundation sets. AddSubsidy pays without an administrator.";

    private static readonly Dictionary<string, string> Unsent = new()
    {
        ["AddAttributes"] = "SetAttribute does the same, and also works for a blob that has attributes.",
        ["AddCommission"] = "A gift to one operator needs no rule of its own, because `walrus send-wal` pays its account.",
        ["AddPerEpochSubsidies"] = "Several subsidies of `walrus fund-subsidy` add up to any falling schedule.",
        ["AddPooledAttributes"] = Pools,
        ["AnnounceDenyList"] = DenyLists,
        ["AttestEventBlob"] = "Nodes follow the ledger's blocks and snapshots, so they write no event blobs.",
        ["AuthorizeUpgrade"] = Upgrades,
        ["BurnCapability"] = "No command uses the foundation's capabilities, so none gives them up.",
        ["BurnExpiredPooledBlob"] = Pools,
        ["BurnWal"] = "Destroying WAL gains its holder nothing.",
        ["CertifyDenyList"] = DenyLists,
        ["CertifyPooledBlob"] = Pools,
        ["CleanUpSlashing"] = "Old votes count for nothing, and the next vote against the same node replaces them.",
        ["CommitUpgrade"] = Upgrades,
        ["CreateBucket"] = Pools,
        ["CreatePool"] = Pools,
        ["CreatePoolWithReservation"] = Pools,
        ["DecreasePool"] = Pools,
        ["DecreasePoolByPercent"] = Pools,
        ["DeleteDeniedBlob"] = DenyLists,
        ["DeletePooledBlob"] = Pools,
        ["DestroyPool"] = Pools,
        ["EmergencyUpgrade"] = Upgrades,
        ["ExtendBlobWithReservation"] = "An extension buys its space directly, with ExtendBlob.",
        ["ExtendPool"] = Pools,
        ["FundSubsidyPool"] = SubsidyPool,
        ["Fuse"] = "The gateway reuses a reservation only if it fits by itself.",
        ["IncreasePool"] = Pools,
        ["IncreasePoolWithReservation"] = Pools,
        ["JoinStake"] = "Only stakes that began in the same epoch can be joined, and that changes neither rewards nor votes.",
        ["MigrateUpgrade"] = Upgrades,
        ["RegisterPooledBlob"] = Pools,
        ["RemovePooledAttribute"] = Pools,
        ["RemovePooledAttributeIfPresent"] = Pools,
        ["ReplacePooledAttributes"] = Pools,
        ["SetPooledAttribute"] = Pools,
        ["SetSubsidyRates"] = SubsidyPool,
        ["TakePooledAttributes"] = Pools,
        ["UpdateProtocolVersion"] = "The protocol version follows from the features that proposals activate.",
    };

    [Fact]
    public void Every_command_of_the_ledger_is_sent_or_has_a_reason()
    {
        IEnumerable<string> commands =
            from path in SourcesIn("src/Walrus.Ledger/Commands/")
            from record in SyntaxTrees.Of(path).GetRoot().DescendantNodes().OfType<RecordDeclarationSyntax>()
            where record.AttributeLists.SelectMany(static list => list.Attributes).Any(static mark => $"{mark.Name}" == "Command")
            select record.Identifier.Text;
        // The ledger builds commands to measure their fees, and a test network sends whatever a test likes.
        IEnumerable<string> senders = SourcesIn("src/").Except(SourcesIn("src/Walrus.Ledger/")).Except(SourcesIn("src/Walrus.Testing"));
        string[] unsent = [.. commands.Except(senders.SelectMany(ListCreatedTypes))];

        Findings.None("Commands that nothing sends, and that have no reason here", unsent.Except(Unsent.Keys));
        Findings.None("Commands that are listed here, but are sent or do not exist", Unsent.Keys.Except(unsent));
    }

    private static IEnumerable<string> SourcesIn(string folder) =>
        Repository.ProductSources.Where(path => path.StartsWith(folder, StringComparison.Ordinal));

    private static IEnumerable<string> ListCreatedTypes(string path) => SyntaxTrees.Of(path).GetRoot().DescendantNodes()
        .Select(static node => node switch
        {
            ObjectCreationExpressionSyntax creation => creation.Type,
            ImplicitObjectCreationExpressionSyntax { Parent.Parent.Parent: VariableDeclarationSyntax variable } => variable.Type,
            _ => null,
        })
        .OfType<TypeSyntax>().Select(static type => $"{type}".Split('.')[^1]);
}
