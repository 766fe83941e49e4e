using Walrus.Client.S3;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Dashboard.Views;
using Walrus.Dashboard.Watching;
using Walrus.Grains.Health;

namespace Walrus.Dashboard.Buckets;

/// <summary>Describes the encodings of buckets.</summary>
internal static class EncodingWords
{
    public const string Full = "full", Compact = "compact";

    public static string Other(string encoding) => encoding == Compact ? Full : Compact;

    /// <summary>
    /// Describes an encoding's storage overhead and fault tolerance on this network, assuming that all nodes and disks work.
    /// </summary>
    public static string Describe(string encoding, NetworkMoment moment)
    {
        bool isCompact = encoding == Compact;
        RedStuffParameters code = new(moment.Ledger.Genesis.Shards);
        string expansion = Words.Rate(Math.Round(SpaceMeter.ExpansionOf(code, isCompact ? EncodingType.Compact : EncodingType.RS2), 1));
        return $"{(isCompact ? "Compact" : "Full")}: files take about {expansion} times their size. {DescribeMargin(moment, isCompact)}";
    }

    public static string DescribeRemainder(S3SpaceBody space) => $"{Words.Bytes((ulong)space.ConvertingBytes)} left to convert";

    private static string DescribeMargin(NetworkMoment moment, bool isCompact)
    {
        LedgerFacts ledger = moment.Ledger;
        MemberState[] members = [.. ledger.Current.Members.Select(member => new MemberState(ledger.NameOf(member.Node), member.Weight))];
        Margin margin = new(members, ledger.Genesis.Shards, isCompact, new DiskLayout(moment.Layout.Devices));
        (int nodes, int disks) = (margin.OfNodes().Reads, margin.OfDisks().Reads);
        string ofNodes = $"They survive the loss of {(nodes > 0 ? $"{nodes}" : "none")} of the {Words.Count(members.Length, "node")}";
        return moment.Layout.Devices is [] || nodes == 0 ? $"{ofNodes}."
            : disks > 0 ? $"{ofNodes}, or of {Words.Count(disks, "disk")}."
            : $"{ofNodes}, but a disk failure can lose them.";
    }
}
