using System.Text.Json;
using Walrus.Client.Auditing;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Checkpoints;
using Walrus.Ledger.Journals;
using Walrus.Ledger.Proofs;
using Walrus.Network.Support.Cli.Support;
using Walrus.Network.Tests.Cli.Support;
using Walrus.Storage.Checkpoints;
using Walrus.Storage.Journals;
using Walrus.Support.Ledgers;

namespace Walrus.Network.Tests.Cli.Verification;

public sealed class VerifyLedgerCommandTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly RealNetwork _network = new();
    private readonly AvailabilityProof _proof;

    public VerifyLedgerCommandTests() => _proof = _network.Prove();

    public void Dispose() => _folder.Dispose();

    [Fact, Scenario]
    public async Task A_valid_data_folder_is_replayed_to_its_last_block()
    {
        await WriteAsync(_network.Blocks, _network.Handovers, _proof.Checkpoint);
        JsonElement json = CliRun.Of("verify", "ledger", _folder.Path, "--json").Json();
        Assert.Equal(_network.Genesis.ComputeNetworkId().ToString(), json.GetProperty("networkId").GetString());
        Assert.Equal(
            (15, 15, 14),
            (json.GetProperty("height").GetInt32(), json.GetProperty("blocks").GetInt32(), json.GetProperty("transactions").GetInt32()));
        Assert.Equal(
            (2, 2, 15),
            (json.GetProperty("epochChanges").GetInt32(), json.GetProperty("handoversVerified").GetInt32(),
                json.GetProperty("checkpointHeight").GetInt32()));
        Assert.Equal("0x" + _network.Blocks[^1].Header.ComputeHash(), json.GetProperty("hash").GetString());
        CliRun text = CliRun.Of("verify", "ledger", _folder.Of("ledger"));
        text.AssertDone();
        Assert.StartsWith("The ledger is valid.", text.Out, StringComparison.Ordinal);
        Assert.Contains(
            "Checking the ledger: ", CliRun.Of(errorIsTerminal: true, new LeapingClock(), "verify", "ledger", _folder.Path).Error,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_ledger_without_checkpoints_is_verified_from_its_blocks_alone()
    {
        await WriteAsync(_network.Blocks, [], null);
        JsonElement json = CliRun.Of("verify", "ledger", _folder.Path, "--json").Json();
        Assert.Equal(0, json.GetProperty("handoversVerified").GetInt32());
        Assert.False(json.TryGetProperty("checkpointHeight", out _));
    }

    [Fact]
    public async Task A_modified_block_fails_verification()
    {
        Block changed = _network.Blocks[4];
        List<Block> blocks = [.. _network.Blocks];
        blocks[4] = changed with { Header = changed.Header with { AvailabilityRoot = changed.Header.EventRoot } };
        await WriteAsync(blocks, [], null);
        CliRun.Of("verify", "ledger", _folder.Path).AssertFails(1, "height 5", "availability root", "is not valid");
    }

    [Fact]
    public async Task A_journal_that_starts_at_a_snapshot_is_reported_as_unverifiable()
    {
        await WriteAsync(_network.Blocks[4..], [], null);
        CliRun.Of("verify", "ledger", _folder.Path).AssertFails(1, "starts at block 5", "snapshot");
    }

    [Fact]
    public async Task A_ledger_that_ends_before_its_signed_checkpoint_fails_verification()
    {
        await WriteAsync(_network.Blocks[..^2], [], _proof.Checkpoint);
        CliRun.Of("verify", "ledger", _folder.Path).AssertFails(1, "signed block 15", "ends at height 13");
    }

    [Fact]
    public async Task Signatures_for_different_blocks_fail_verification()
    {
        Checkpoint other = _proof.Checkpoint with { Header = _proof.Checkpoint.Header with { TimestampMs = 7 } };
        await WriteAsync(_network.Blocks, [_network.Handovers[1], _network.Handovers[0]], other);
        CliRun.Of("verify", "ledger", _folder.Path).AssertFails(1, "another block");
    }

    [Fact]
    public async Task A_wrong_genesis_or_a_folder_without_a_ledger_produces_a_helpful_error()
    {
        await WriteAsync(_network.Blocks, [], null);
        string other = _folder.Write("genesis", BcsFormat.ToBytes(_network.Genesis with { Name = "another" }));
        CliRun.Of("verify", "ledger", _folder.Path, "--genesis", other).AssertFails(1, "belongs to network");
        CliRun.Of("verify", "ledger", _folder.Of("nothing")).AssertFails(1, "There is no ledger");
    }

    [Fact]
    public void Certificates_verified_in_advance_are_not_verified_again_during_execution()
    {
        CountingVerifier certificates = new();
        LedgerAudit audit = new(_network.Genesis, certificates);
        foreach (Block block in _network.Blocks)
        {
            audit.CheckAhead([block]);
            int checkedAhead = certificates.Count;
            audit.Apply(block);
            Assert.Equal(checkedAhead, certificates.Count);
        }

        Assert.True(certificates.Count > 0);
        Assert.Equal(_network.Blocks[^1].Header.Height, audit.Finish().Height);
    }

    private sealed class CountingVerifier : ICertificateVerifier
    {
        private readonly CertificateVerifier _inner = new();
        private int _count;

        public int Count => _count;

        public CertifiedMessage Verify(Certificate certificate, CertifyingCommittee committee, IntentType expected)
        {
            Interlocked.Increment(ref _count);
            return _inner.Verify(certificate, committee, expected);
        }
    }

    private async Task WriteAsync(IReadOnlyList<Block> blocks, List<CommitteeHandover> handovers, Checkpoint? newest)
    {
        await using LocalLedgerJournal journal = new(_folder.Of("ledger"));
        await journal.AcquireWriterAsync();
        JournalEntry[] entries =
        [
            new JournalEntry.Founding(_network.Genesis), new JournalEntry.ClockMoved(TimeSpan.FromHours(1)),
            .. blocks.Select(static block => new JournalEntry.Appended(block)),
        ];
        await journal.AppendAsync(0, [.. entries.Select(static entry => (ReadOnlyMemory<byte>)BcsFormat.ToBytes(entry))]);
        await using LocalCheckpointStore store = new(_folder.Of("checkpoints"));
        for (int i = 0; i < handovers.Count; i++)
            await store.PutHandoverAsync(new Epoch((uint)i + 1), BcsFormat.ToBytes(handovers[i]));
        if (newest is not null)
            await store.PutCheckpointAsync(newest.Header.Height, BcsFormat.ToBytes(newest));
    }
}
