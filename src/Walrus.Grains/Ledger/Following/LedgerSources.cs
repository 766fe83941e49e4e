using System.Collections.Immutable;
using Walrus.Client.Ledger;
using Walrus.Client.StorageNodes;

namespace Walrus.Grains.Ledger;

/// <summary>How a process follows a ledger that another operator orders.</summary>
/// <param name="Contacts">The gateways or nodes of <c>--ledger</c>.</param>
internal sealed record FollowSettings(IReadOnlyList<LedgerSource> Contacts)
{
    /// <summary>Whether it follows blocks of any date (development).</summary>
    public bool FollowsAnyClock { get; init; }

    /// <summary>Whether the operator accepts the ledger's time as it is at this start.</summary>
    public bool CatchesUp { get; init; }
}

/// <summary>
/// The places from which a follower gets the ledger. Blocks carry no signature of the orderer, and valid ones are easy to make. So only
/// the contacts that the operator named are believed about the order of new blocks; a member must show the committee's signatures.
/// </summary>
internal sealed class LedgerSources(FollowSettings settings, CommitteeDirectory committees, IStorageNodeConnector connector)
{
    private int _nextMember;

    public ImmutableArray<Contact> Contacts { get; } = [.. settings.Contacts.Select(static source => new Contact(source))];

    /// <summary>The contacts that work, in the operator's order.</summary>
    public IEnumerable<LedgerSource> Working => Contacts.Where(static contact => contact.Failure is null).Select(Reach);

    /// <summary>Why the first contact fails while others work; null if all work, or none.</summary>
    public string? PartialFailure =>
        Working.Any() ? Contacts.Select(static contact => contact.Failure?.Message).FirstOrDefault(static text => text is not null) : null;

    /// <summary>A contact that is a storage node with a network key is reached with that key.</summary>
    public LedgerSource Reach(Contact contact) =>
        committees.Current.Members.FirstOrDefault(member => !member.NetworkKey.IsEmpty && member.Url == contact.Source.Url) is { } node
            ? LedgerSource.OfNode(connector, node.Url, node.NetworkKey)
            : contact.Source;

    /// <summary>Members of the committee. Each call continues where the last one stopped, so that all get their turn.</summary>
    public IEnumerable<LedgerSource> Members(int count)
    {
        var members = committees.Current.Members;
        for (int i = 0; i < Math.Min(count, members.Length); i++)
        {
            var member = members[(int)((uint)Interlocked.Increment(ref _nextMember) % members.Length)];
            yield return LedgerSource.OfNode(connector, member.Url, member.NetworkKey);
        }
    }

    /// <summary>One URL of <c>--ledger</c>.</summary>
    internal sealed class Contact(LedgerSource source)
    {
        private volatile Exception? _failure;

        public LedgerSource Source => source;

        /// <summary>Why it cannot be followed; null if it can.</summary>
        public Exception? Failure { get => _failure; set => _failure = value; }
    }
}

/// <summary>A source has other blocks than this process has followed.</summary>
internal sealed class LedgerForkedException(Uri source, ulong height) : IOException(
    $"The ledger at {source} and this process disagree about block {height}. Its operator may have restored a backup. "
    + "Nothing is deleted. To drop the blocks that it lost and follow it again, start this process once with --ledger-was-restored.");
