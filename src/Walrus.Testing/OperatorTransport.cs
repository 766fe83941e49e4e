using Microsoft.AspNetCore.Hosting;
using Walrus.Consensus.Committees;
using Walrus.Consensus.Messages;
using Walrus.Consensus.Seam;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Signatures;
using Walrus.Hosting.Transport;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Consensus.Peers;
using Walrus.Runtime.Consensus.Wire;

namespace Walrus.Testing;

/// <summary>
/// The transport from one operator to the nodes of a test network. The operator's faults are applied to the requests here, so that the
/// server itself needs no option that makes it dishonest.
/// </summary>
internal sealed class OperatorTransport(WalrusNetwork network, WalrusTestOperator sender, INodeTransport shared) : INodeTransport
{
    public HttpMessageHandler HandlerFor(Uri nodeUrl) => new Handler(this, shared.HandlerFor(nodeUrl));

    public void Configure(IWebHostBuilder web, HostedNode node) => shared.Configure(web, node);

    public void Opened(HostedNode node, IServiceProvider application) => shared.Opened(node, application);

    public void Closing(HostedNode node) => shared.Closing(node);

    private static byte[] Without(Address censored, byte[] transactions)
    {
        BcsReader reader = new(transactions);
        BcsWriter kept = new();
        while (reader.Remaining > 0)
        {
            if (reader.Bytes() is var bytes && SignedTransaction.FromBytes(bytes).Transaction.Sender != censored)
                kept.Bytes(bytes);
        }

        return kept.ToArray();
    }

    /// <summary>Applies the operator's faults to a request, and returns the link's one-way delay.</summary>
    private async Task<TimeSpan> InterfereAsync(HttpRequestMessage request)
    {
        Uri url = request.RequestUri!;
        int node = Enumerable.Range(0, network.Nodes.Count).FirstOrDefault(index => WalrusNetwork.UrlOf(index).Host == url.Host);
        WalrusTestOperator receiver = network.Operators[node % network.Operators.Count];
        if (receiver != sender && (sender.IsCutOff || receiver.IsCutOff))
            throw new HttpRequestException(HttpRequestError.ConnectionError, $"No route to {url.Host}");
        if (url.AbsolutePath == "/v1/consensus/transactions" && receiver.Censored is { } censored)
            request.Content = new ByteArrayContent(Without(censored, await request.Content!.ReadAsByteArrayAsync()));
        if (url.AbsolutePath == "/v1/consensus/messages" && sender.Faults != OperatorFaults.None)
            Forge(request, await request.Content!.ReadAsByteArrayAsync(), NetworkFounder.NodeName(node));
        return receiver == sender ? TimeSpan.Zero : sender.RoundTrip / 2;
    }

    private void Forge(HttpRequestMessage request, byte[] honest, string receiver)
    {
        ObjectId from = new(Convert.FromBase64String(request.Headers.GetValues(PeerCredential.Header).Single()).AsSpan(0, Bytes32.Length));
        (NetworkId id, uint epoch, string name, ObjectId to) = sender.Ledger.Read(machine =>
            (machine.Network, machine.Epoch.Value, machine.FindNode(from)!.Name, machine.Nodes().First(node => node.Name == receiver).Id));
        BcsWriter forged = new();
        foreach (Message message in MessageFormat.ReadAll(honest, ConsensusLimits.BatchItems))
        {
            MessageFormat.Write(forged, message is Proposal proposal && sender.Faults.HasFlag(OperatorFaults.ProposesInvalidBlocks)
                ? proposal with { Block = proposal.Block with { Body = proposal.Block.Body[1..] } }
                : message);
            if (message is not Vote vote || !sender.Faults.HasFlag(OperatorFaults.VotesTwice))
                continue;
            // The signed bytes depend only on the committee's epoch, so a dummy member is enough.
            ValidatorSet committee = new(epoch, [new Member(default, 1)]);
            MessageSigner signer = new(new KeyOnly(network.Keys.Protocol(name)), id.Bytes.ToDigest(), committee, vote.Height);
            MessageFormat.Write(forged, signer.SignVote(vote.Round, vote.Step, new Digest(1, 1), vote.Voter));
        }

        using Ed25519Account account = network.Keys.Account(name);
        request.Content = new ByteArrayContent(forged.ToArray());
        request.Headers.Remove(PeerCredential.Header);
        request.Headers.Add(PeerCredential.Header, PeerCredential.Create(id, from, to, account, forged.Written.Span));
    }

    private sealed class Handler(OperatorTransport transport, HttpMessageHandler inner) : HttpMessageHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            TimeSpan delay = await transport.InterfereAsync(request);
            await Task.Delay(delay, cancellationToken);
            using HttpMessageInvoker invoker = new(inner, disposeHandler: false);
            HttpResponseMessage response = await invoker.SendAsync(request, cancellationToken);
            await Task.Delay(delay, CancellationToken.None);
            return response;
        }
    }

    private sealed class KeyOnly(BlsSecretKey key) : ISignatureScheme
    {
        public byte[] Sign(ReadOnlySpan<byte> message) => key.Sign(message).Bytes.ToArray();

        public bool Verify(ValidatorSet validators, ReadOnlySpan<int> signers, ReadOnlySpan<byte> message, byte[] signature) => false;

        public byte[]? Aggregate(IReadOnlyList<byte[]> signatures) => null;
    }
}
