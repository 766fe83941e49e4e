using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Committees;
using Walrus.Core.Messages;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Replication.Replica;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Gateway;

/// <summary>Creates a certificate that four of ten nodes have signed, which guarantees at least one honest signer.</summary>
internal static class TestCertificate
{
    private const ushort Signers = 4;

    public static Certificate Of(WalrusNetwork network, MessageBody message)
    {
        CommitteeSnapshot committee = network.Services(0).GetRequiredService<CommitteeDirectory>().Current;
        LocalNodes nodes = network.Services(0).GetRequiredService<LocalNodes>();
        ConfirmationAggregator collected = new(committee.Certifying, new ProtocolMessage(committee.Epoch, message));
        for (ushort member = 0; member < Signers; member++)
            collected.Add(member, SignedMessage.Sign(nodes.Get(committee.Members[member].Name).ProtocolKey, committee.Epoch, message));
        return collected.TryCertify()!.ForLedger(committee.Members.Length);
    }
}
