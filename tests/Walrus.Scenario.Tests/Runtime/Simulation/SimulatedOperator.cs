using Walrus.Consensus.Committees;
using Walrus.Consensus.Seam;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Epochs;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Consensus.Voters;
using Walrus.Runtime.Consensus.Wire;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Time;
using Walrus.Storage.Devices;
using Walrus.Storage.Journals;

namespace Walrus.Scenario.Tests.Runtime.Simulation;

/// <summary>
/// An honest operator with one node. Its disks outlive its processes, and its gateway makes payments and drives the epochs.
/// </summary>
internal sealed class SimulatedOperator
{
    private const int PollMs = 50, PauseMs = 1000;

    private readonly Simulator _world;
    private readonly Sender _gateway, _node;
    private long _nextPaymentMs;
    private Epoch _attested;

    public SimulatedOperator(Simulator world, int index)
    {
        _world = world;
        Node = Cast.NodeOf(index);
        Id = world.IdOf(index);
        Payee = Address.Parse($"0x500{index}");
        _gateway = new Sender(Cast.AccountOf(NetworkFounder.GatewayName(index)), world.Time);
        _node = new Sender(Node.Account, world.Time);
        SimulatedProcess.Done(new SigningRecordFile(Records, Node.Name).SaveAsync(SigningRecord.New));
        world.Time.Every(PollMs, Act);
    }

    public LocalNode Node { get; }

    public NodeId Id { get; }

    public MemoryLedgerJournal Journal { get; } = new();

    public MemoryDevice Records { get; } = new();

    /// <summary>The running process, or null while the operator is down.</summary>
    public SimulatedProcess? Process { get; private set; }

    public bool IsCutOff { get; set; }

    /// <summary>Whether the operator's user keeps paying one FROST to <see cref="Payee"/>.</summary>
    public bool Pays { get; set; }

    public Address Payee { get; }

    /// <summary>How long each payment took, in milliseconds.</summary>
    public List<long> Payments { get; } = [];

    /// <summary>
    /// The number of the operator's decision requests that the small members are stalling, and the number that have timed out.
    /// </summary>
    public (int Running, int Ended) Stalled { get; private set; }

    public bool IsWaiting => _gateway.Waiting is TransferWal;

    public void Start() => Process = new SimulatedProcess(this, _world);

    public void Crash()
    {
        Process?.Dispose();
        Process = null;
    }

    public void RecordStalled(long forMs)
    {
        Stalled = (Stalled.Running + 1, Stalled.Ended);
        _world.Time.After(forMs, () => Stalled = (Stalled.Running - 1, Stalled.Ended + 1));
    }

    private void Act()
    {
        if (Process is not { } process)
            return;
        if (_gateway.Poll(process) is (TransferWal, long sentMs, var failure))
        {
            Assert.True(failure is null, $"A payment of {Node.Name} failed with {failure}.");
            Payments.Add(_world.Time.NowMs - sentMs);
            _nextPaymentMs = _world.Time.NowMs + _world.Random.Next(PauseMs);
        }

        if (_node.Poll(process) is (EpochSyncDone done, _, null))
            _attested = done.Epoch;
        EpochStatus status = process.Read(static machine => machine.EpochStatus);
        if (_node.Waiting is null && _attested < status.Epoch)
            _node.Send(new EpochSyncDone(Id.ToObjectId(), status.Epoch));
        if (_gateway.Waiting is not null)
            return;
        if (status.NextDeadline() <= _world.Time.GetUtcNow())
            _gateway.Send(status.Phase.Kind == EpochPhaseKind.ChangeDone ? new VotingEnd() : new InitiateEpochChange());
        else if (Pays && _world.Time.NowMs >= _nextPaymentMs)
            _gateway.Send(new TransferWal(Payee, 1));
    }

    /// <summary>
    /// Sends one transaction at a time, like <see cref="AccountSubmitter"/>. It resends the same bytes while the outcome is
    /// unknown, and signs the transaction again after a transient rejection.
    /// </summary>
    private sealed class Sender(Ed25519Account account, VirtualTime time)
    {
        private SignedTransaction? _signed;
        private (SimulatedProcess At, Task<SubmissionReply> Reply)? _sent;
        private long _sinceMs;

        public Command? Waiting { get; private set; }

        public void Send(Command command) => (Waiting, _signed, _sent, _sinceMs) = (command, null, null, time.NowMs);

        /// <summary>
        /// Sends or resends the pending command. Once it has completed, returns the command and its failure reason, if any.
        /// </summary>
        public (Command Command, long SentMs, string? Failure)? Poll(SimulatedProcess process)
        {
            if (Waiting is not { } command)
                return null;
            _signed ??= process.Read(machine => Sign(machine, command));
            if (_sent is not { } sent || sent.At != process || sent.Reply.Exception is not null)
                _sent = sent = (process, process.Submit(_signed));
            if (!sent.Reply.IsCompletedSuccessfully)
                return null;
            SubmissionReply reply = sent.Reply.Result;
            (_signed, _sent) = (null, null);
            if (reply.Refusal is Reason.EWrongNonce or Reason.EExpiredTransaction)
                return null;
            Waiting = null;
            return (command, _sinceMs, reply.Refusal ?? BcsFormat.FromBytes<TransactionEffects>(reply.Effects).Status.AbortReason);
        }

        private SignedTransaction Sign(LedgerMachine machine, Command command) => new TransactionBuilder().Add(command)
            .Sign(machine.Network, account, machine.FindAccount(account.Address)!.Nonce, machine.Epoch.Plus(1));
    }
}
