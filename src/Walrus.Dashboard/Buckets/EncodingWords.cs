using Walrus.Client.S3;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Dashboard.Views;
using Walrus.Dashboard.Watching;
using Walrus.Runtime.Operations.Health;

namespace Walrus.Dashboard.Buckets;

/// <summary>Describes the encodings of buckets.</summary>
internal static class EncodingWords
{
    public const string Full = "full", Balanced = "balanced", Compact = "compact";

    public static IEnumerable<string> Others(string encoding) => ((string[])[Full, Balanced, Compact]).Except([encoding]);

    public static string Title(string? encoding) => TypeOf(encoding).ToTitle();

    public static string? FindFallback(string encoding, S3StatusBody status) => encoding switch
    {
        Compact => status.Fallback,
        Balanced => status.BalancedFallback,
        _ => null,
    };

    /// <summary>
    /// Describes an encoding's storage overhead and fault tolerance on this network, assuming that all nodes and disks work.
    /// </summary>
    public static string Describe(string encoding, NetworkMoment moment)
    {
        EncodingType type = TypeOf(encoding);
        RedStuffParameters code = new(moment.Ledger.Genesis.Shards);
        string expansion = Words.Rate(Math.Round(SpaceMeter.ExpansionOf(code, type), 1));
        return $"{type.ToTitle()}: files take about {expansion} times their size. {DescribeMargin(moment, type)}";
    }

    public static string DescribeRemainder(S3SpaceBody space) => $"{Words.Bytes((ulong)space.ConvertingBytes)} left to convert";

    private static EncodingType TypeOf(string? encoding) => EncodingNames.Find(encoding) ?? EncodingType.RS2;

    private static string DescribeMargin(NetworkMoment moment, EncodingType type)
    {
        LedgerFacts ledger = moment.Ledger;
        MemberState[] members = [.. ledger.Current.Members.Select(member => new MemberState(ledger.NameOf(member.Node), member.Weight))];
        Margin margin = new(members, ledger.Genesis.Shards, type, new DiskLayout(moment.Layout.Devices));
        (int nodes, int disks) = (margin.OfNodes().Reads, margin.OfDisks().Reads);
        string ofNodes = $"They survive the loss of {(nodes > 0 ? $"{nodes}" : "none")} of the {Words.Count(members.Length, "node")}";
        return moment.Layout.Devices is [] || nodes == 0 ? $"{ofNodes}."
            : disks > 0 ? $"{ofNodes}, or of {Words.Count(disks, "disk")}."
            : $"{ofNodes}, but a disk failure can lose them.";
    }
}
