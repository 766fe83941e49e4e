using System.Collections.Immutable;
using Walrus.Client.Ledger;
using Walrus.Client.StorageNodes;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Runtime.Replication.Following;

/// <summary>The settings for following a ledger that another operator orders.</summary>
/// <param name="Contacts">The gateways or nodes passed to <c>--ledger</c>.</param>
internal sealed record FollowSettings(IReadOnlyList<LedgerSource> Contacts)
{
    /// <summary>Whether blocks are accepted regardless of their timestamps. This is for development networks.</summary>
    public bool FollowsAnyClock { get; init; }

    /// <summary>Whether the operator accepts the ledger's current time at this startup.</summary>
    public bool CatchesUp { get; init; }
}

/// <summary>
/// The sources from which a follower gets the ledger. The orderer does not sign blocks, and valid blocks are easy to forge. Therefore, only
/// the contacts that the operator configured are trusted for the order of new blocks. A member must provide the committee's signatures.
/// </summary>
internal sealed class LedgerSources(FollowSettings settings, CommitteeDirectory committees, IStorageNodeConnector connector)
{
    private int _nextMember;

    public ImmutableArray<Contact> Contacts { get; } = [.. settings.Contacts.Select(static source => new Contact(source))];

    /// <summary>The working contacts, in the configured order.</summary>
    public IEnumerable<LedgerSource> Working => Contacts.Where(static contact => contact.Failure is null).Select(Reach);

    /// <summary>The error of the first failing contact, or null if all contacts work or all of them fail.</summary>
    public string? PartialFailure =>
        Working.Any() ? Contacts.Select(static contact => contact.Failure?.Message).FirstOrDefault(static text => text is not null) : null;

    /// <summary>
    /// Returns the source for a contact. If the contact is a storage node with a network key, the connection uses that key.
    /// </summary>
    public LedgerSource Reach(Contact contact) =>
        committees.Current.Members.FirstOrDefault(member => !member.NetworkKey.IsEmpty && member.Url == contact.Source.Url) is { } node
            ? LedgerSource.OfNode(connector, node.Url, node.NetworkKey)
            : contact.Source;

    /// <summary>Returns committee members in round-robin order. Each call continues where the previous one stopped.</summary>
    public IEnumerable<LedgerSource> Members(int count)
    {
        var members = committees.Current.Members;
        for (int i = 0; i < Math.Min(count, members.Length); i++)
        {
            var member = members[(int)((uint)Interlocked.Increment(ref _nextMember) % members.Length)];
            yield return LedgerSource.OfNode(connector, member.Url, member.NetworkKey);
        }
    }

    /// <summary>One URL passed to <c>--ledger</c>.</summary>
    internal sealed class Contact(LedgerSource source)
    {
        private volatile Exception? _failure;

        public LedgerSource Source => source;

        /// <summary>The reason why the contact cannot be followed, or null if it is working.</summary>
        public Exception? Failure { get => _failure; set => _failure = value; }
    }
}

/// <summary>Thrown when a source's blocks differ from the blocks that this process has followed.</summary>
internal sealed class LedgerForkedException(Uri source, ulong height) : IOException(
    $"The ledger at {source} and this process disagree about block {height}. Its operator may have restored a backup. "
    + "Nothing is deleted. To drop the blocks that it lost and follow it again, start this process once with --ledger-was-restored.");
