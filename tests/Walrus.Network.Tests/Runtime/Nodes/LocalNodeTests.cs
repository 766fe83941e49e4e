using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Signatures;
using Walrus.Ledger.Founding;
using Walrus.Runtime.Nodes;

namespace Walrus.Network.Tests.Runtime.Nodes;

public sealed class LocalNodeTests
{
    private readonly KeyRing _keys = new(folder: null, seed: 1);

    private BlsSecretKey First => _keys.Protocol("first");

    private BlsSecretKey Second => _keys.Protocol("second");

    [Fact]
    public void A_node_signs_with_its_new_key_when_an_attacker_registers_its_old_key()
    {
        LocalNode node = CreateNode(number => number == 2 ? Second : null);
        Assert.Equal(First.PublicKey, node.KeyIn(CommitteeOf(First)).PublicKey);
        Assert.Equal(Second.PublicKey, node.KeyIn(CommitteeOf(First, Second)).PublicKey);
    }

    [Fact]
    public void An_unreadable_new_key_is_reported_until_it_can_be_read()
    {
        bool isReadable = false;
        LocalNode node = CreateNode(number => number > 2 ? null : isReadable ? Second : throw new UnauthorizedAccessException("denied"));
        Assert.Equal((First.PublicKey, "denied"), (node.KeyIn(CommitteeOf(Second)).PublicKey, node.KeyFailure));
        isReadable = true;
        Assert.Equal((Second.PublicKey, null), (node.KeyIn(CommitteeOf(Second)).PublicKey, node.KeyFailure));
    }

    private static CertifyingCommittee CommitteeOf(params BlsSecretKey[] keys) =>
        new(new Epoch(1), keys.Select(static key => new CertifyingMember(key.PublicKey, 5)));

    private LocalNode CreateNode(Func<int, BlsSecretKey?> findRotated) => new()
    {
        Name = "node",
        Index = 0,
        Url = new Uri("http://node.test"),
        ProtocolKey = First,
        FindRotatedKey = findRotated,
        Account = _keys.Account("node"),
        Store = null!,
    };
}
