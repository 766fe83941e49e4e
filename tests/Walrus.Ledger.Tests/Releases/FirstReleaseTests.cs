using System.Security.Cryptography;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Support.Ledgers;

namespace Walrus.Ledger.Tests.Releases;

/// <summary>Checks compatibility with release 1.0.0, which computed the expected hashes. The hashes must never change.</summary>
public sealed class FirstReleaseTests
{
    [Fact]
    public void The_ledger_stays_identical_to_release_1_0_until_all_members_have_upgraded()
    {
        TestLedger ledger = new(shards: 100);
        for (int node = 0; node < 3; node++)
            StateRelease(ledger, node);
        for (ushort number = 0; number < 64; number++)
        {
            Propose(ledger, node: 0, new GovernedChange.Activate((Feature)number));
            Propose(ledger, number % 4, new GovernedChange.SetParameter((GovernedParameter)number, 1));
        }

        ledger.Stake(ledger.Developer, ledger.RegisterNode(ledger.Developer, key: 50), 1_000_000_000);
        ledger.Stake(ledger.Developer, ledger.NodeId(0), 1_900_000_000_000_000_000);
        for (int epoch = 0; epoch < 4; epoch++)
            RunEpochWithoutLastNode(ledger);

        byte[] snapshot = [.. Make.Frames(ledger.Machine.BeginSnapshot()).SelectMany(static frame => frame)];
        Assert.Equal("1fb3f0754b0cba10654fd4b83f44d680809182f66d0a63e2343770efb0e89388", $"{ledger.Machine.Head.Hash}");
        Assert.Equal("1114ad5c56158e606e4b8930c047c9aea5173beb62ee9575f04c96c086b2c7d8", $"{ledger.Machine.StateHash()}");
        string snapshotHash = Convert.ToHexStringLower(SHA256.HashData(snapshot));
        Assert.Equal("9509ad839d80b67ddefe8994dd03d9247a6f630e66b3ff9db6d7a58770dd9496", snapshotHash);
    }

    [Fact]
    public void A_genesis_with_a_feature_marker_has_the_same_first_block_as_in_release_1_0()
    {
        Genesis plain = Make.Genesis(shards: 100);
        GenesisAccount mark = new(new Address(new Bytes32([.. "walrus-cloud/genesis-feature/1"u8, 3, 0])), Balance: 0);
        Genesis marked = plain with { Accounts = [.. plain.Accounts.Add(mark).OrderBy(static account => account.Address)] };
        LedgerMachine machine = Make.Machine(marked);
        Assert.Equal("96d8bc041c8cc58cc4464c84496b55403e9813d8e263ddde23f07c9a6b782533", $"{machine.Head.Hash}");
        Assert.True(machine.IsActive((Feature)3));
    }

    private static void StateRelease(TestLedger ledger, int node)
    {
        NodeMetadata metadata = NodeMetadata.Empty with { Extra = BlobAttributes.Empty.With("walrus.release", "1.1") };
        NodeProfile profile = ledger.Machine.FindNode(ledger.NodeId(node))!.Profile with { Metadata = metadata };
        ledger.Ok(ledger.NodeAccounts[node], new ChangeNodeProfile(ledger.NodeId(node), profile));
    }

    private static void Propose(TestLedger ledger, int node, GovernedChange change) =>
        ledger.Run(ledger.NodeAccounts[node], new ProposeChange(ledger.NodeId(node), change, new Epoch(0)));

    private static void RunEpochWithoutLastNode(TestLedger ledger)
    {
        for (int node = 0; node < 3; node++)
            ledger.Ok(ledger.NodeAccounts[node], new EpochSyncDone(ledger.NodeId(node), ledger.Machine.Epoch));
        ledger.NowMs += ledger.Machine.Genesis.EpochDurationMs;
        ledger.Ok(ledger.Treasury, new VotingEnd(), new InitiateEpochChange());
    }
}
