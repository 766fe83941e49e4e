using Walrus.Consensus.Committees;
using Walrus.Consensus.Messages;
using Walrus.Core.Identifiers;
using Walrus.Core.Signatures;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Consensus.Peers;
using Walrus.Runtime.Consensus.Wire;
using Request = Walrus.Consensus.Messages.Request;

namespace Walrus.Scenario.Tests.Runtime.Simulation;

/// <summary>Simulates the attacks that are available to someone who has 1,000 WAL or controls the four small members.</summary>
internal sealed class Stranger(Simulator world)
{
    private static readonly NodeVotes Votes = new(StoragePrice: 100, WritePrice: 2000, ReadPrice: 0, NodeCapacity: 1L << 40);

    /// <summary>
    /// Keeps the pools full of transactions that wait behind nonce gaps, by forwarding them and by submitting them to the gateways.
    /// </summary>
    public void FloodBehindGaps()
    {
        List<SignedTransaction> forwarded = Early(firstAccount: 0), submitted = Early(firstAccount: 8);
        Repeat(periodMs: 9000, () =>
        {
            foreach (SimulatedProcess process in world.Running)
            {
                forwarded.ForEach(signed => process.Pool.AddForwarded(signed));
                submitted.ForEach(signed => process.Submit(signed));
            }
        });

        List<SignedTransaction> Early(int firstAccount) =>
            [.. from account in Enumerable.Range(firstAccount, 8)
                from nonce in Enumerable.Range(1000, Simulator.Options.EarlyPerAccount)
                select Sign(Cast.Stranger(account), nonce, new BurnWal(1))];
    }

    /// <summary>Forwards twice as many early transactions as the pools keep for one account.</summary>
    public void SendTooManyEarly() =>
        Forward([.. Enumerable.Range(1000, 2 * Simulator.Options.EarlyPerAccount).Select(n => Sign(Cast.Stranger(0), n, new BurnWal(1)))]);

    /// <summary>Sends registrations with a wrong proof of possession. Each costs every operator a pairing.</summary>
    public void FloodWithPairings(int count) => Repeat(periodMs: 2000, () =>
    {
        RegisterNode forged = Register("forged", FakeBls.WrongProof);
        Forward([.. Enumerable.Range(0, count).Select(ahead => Sign(Cast.Stranger(0), ahead, forged))]);
    });

    /// <summary>Sends aborting transactions of almost the largest size.</summary>
    public void FloodWithBytes(int count = 2, long periodMs = 2000) => Repeat(periodMs, () =>
    {
        RegisterNode large = Register("large", FakeBls.WrongProof, description: new string('x', 120_000));
        Forward([.. Enumerable.Range(0, count).Select(ahead => Sign(Cast.Stranger(1), ahead, large))]);
    });

    /// <summary>Registers nine nodes that never run, and stakes 1 WAL with each.</summary>
    public void RegisterDust() => Forward([.. Enumerable.Range(0, 9).Select(index =>
    {
        TransactionBuilder commands = new TransactionBuilder().Add(Register($"dust-{index}", proof: 0), out ObjectArgument node);
        return Sign(Cast.Stranger(index + 2), ahead: 0, commands.Add(new StakeWal(node, Cast.Wal)));
    })]);

    public void StakeWith(NodeId node) => Forward([Sign(Cast.Stranger(Cast.Strangers - 1), 0, new StakeWal(node.ToObjectId(), Cast.Wal))]);

    /// <summary>Makes the small members continually claim a high height without ever delivering blocks.</summary>
    public void ClaimHighHeights(SimulatedOperator victim)
    {
        world.SmallMembersStall = true;
        byte[] claim = MessageFormat.ToBytes(new Request(Height: 1_000_000, Request.DecisionsOnly));
        Repeat(periodMs: 20, () =>
        {
            for (int member = Cast.Operators; member < Cast.Members; member++)
                victim.Process?.ReceiveMessages(world.IdOf(member), claim);
        });
    }

    /// <summary>Makes a small member send a vote with an invalid signature to every operator except the proposer.</summary>
    public void WakeAllButProposer()
    {
        NodeId member = world.IdOf(Cast.Members - 1);
        List<ObjectId> members = world.Read(static machine => machine.CurrentCommittee.Members.Select(static it => it.Node).ToList());
        int position = members.IndexOf(member.ToObjectId());
        string proposer = world.Running.First().Watch.Describe()!.Proposer;
        Vote vote = new((ulong)world.Chain.Count + 1, Round: 0, Step.Prevote, Value: null, position, new byte[BlsSignature.Length]);
        foreach (SimulatedOperator each in world.Operators.Where(each => each.Node.Name != proposer))
            each.Process!.ReceiveMessages(member, MessageFormat.ToBytes(vote));
    }

    private static RegisterNode Register(string name, byte proof, string description = "") => new(
        new NodeProfile(name, $"http://{name}.test", default, new NodeMetadata("", "", description, BlobAttributes.Empty)),
        Cast.KeyOf(name).PublicKey,
        Enumerable.Repeat(proof, BlsSignature.Length).ToArray(),
        CommissionBp: 0,
        Votes);

    private void Repeat(long periodMs, Action action)
    {
        action();
        world.Time.Every(periodMs, action);
    }

    private void Forward(List<SignedTransaction> transactions)
    {
        byte[] body = [.. transactions.SelectMany(TransactionForwarder.Frame)];
        foreach (SimulatedProcess process in world.Running)
            process.ReceiveTransactions(body);
    }

    private SignedTransaction Sign(Ed25519Account account, int ahead, Command command) =>
        Sign(account, ahead, new TransactionBuilder().Add(command));

    private SignedTransaction Sign(Ed25519Account account, int ahead, TransactionBuilder commands) => world.Read(machine =>
        commands.Sign(machine.Network, account, machine.FindAccount(account.Address)!.Nonce + (ulong)ahead, machine.Epoch.Plus(1)));
}
