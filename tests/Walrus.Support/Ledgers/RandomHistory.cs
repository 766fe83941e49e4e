using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Publishing;

namespace Walrus.Support.Ledgers;

/// <summary>
/// Generates a history from seeded random commands, and adds cases that they rarely reach: pools, publishing, renewals and price spikes.
/// </summary>
internal sealed class RandomHistory(TestLedger ledger, Random random)
{
    private const int StepsPerEpoch = 40;

    private readonly List<ObjectId> _blobs = [];

    /// <summary>Creates a history. The seed also selects the rules: those of the first release, those with fees, or the newest.</summary>
    public static TestLedger Create(int seed, int epochs = 8)
    {
        Genesis genesis = Make.Genesis(epochMs: TestLedger.DayMs);
        Genesis withFees = genesis.With(Feature.OpenNetwork) with { Parameters = [new(GovernedParameter.CommitteeOrdering, 1)] };
        TestLedger ledger = new((seed % 3) switch { 0 => genesis, 1 => withFees, _ => withFees.WithNewRules().With(Feature.CompactBlobs) });
        RandomHistory history = new(ledger, new Random(seed));
        for (int epoch = 0; epoch < epochs; epoch++)
            history.RunEpoch(isSpike: epoch % 4 is 1 or 2);
        return ledger;
    }

    private void RunEpoch(bool isSpike)
    {
        VotePrice(isSpike ? 5000UL : 100UL);
        FillPool();
        for (int step = 0; step < StepsPerEpoch; step++)
        {
            ledger.Produce([.. ledger.Actors.Where(_ => random.Next(2) == 0).Select(account => ledger.Sign(account, Commands(account)))]);
            if (step % 8 == 0)
                Publish();
            if (step % 4 == 0)
                Renew(_blobs[^random.Next(1, Math.Min(_blobs.Count, 10) + 1)]);
        }

        ledger.NextEpoch();
    }

    private Command[] Commands(Ed25519Account account) =>
        new RandomOperation(random.Next(RandomOperation.Kinds), random.Next(1000), random.Next(1000), random.Next(1000))
            .CommandsFor(ledger, account);

    private ulong NextRoot() => (ulong)random.Next(100, int.MaxValue);

    private void VotePrice(ulong price)
    {
        foreach ((int node, Ed25519Account account) in ledger.NodeAccounts.Index())
        {
            SetNodeVotes votes = new(ledger.NodeId(node), new(price, 2000, 0, 1_000_000_000));
            ledger.Produce(ledger.Sign(account, votes, new UpdatePrices()));
        }
    }

    private void FillPool()
    {
        Ed25519Account owner = ledger.Developer;
        ObjectId pool = ledger.CreatePool(owner, capacity: 1_000_000, epochs: 2).Id;
        for (int i = 0; i < 3; i++)
            ledger.CertifyPooled(owner, ledger.RegisterPooled(owner, pool, NextRoot(), deletable: i > 0), pool);
    }

    private void Publish()
    {
        Ed25519Account owner = ledger.Developer;
        EncodingType wanted = Enum.GetValues<EncodingType>()[(_blobs.Count + 1) % 3];
        EncodingType type = ledger.Machine.Allows(wanted) ? wanted : EncodingType.RS2;
        BlobObject registered = ledger.Register(owner, NextRoot(), random.Next(3) == 0, (uint)random.Next(1, 4), type: type);
        BlobObject blob = ledger.Certify(owner, registered);
        (string Key, string Value)[] attributes =
        [
            (PublishedObjects.TypeAttribute, PublishedObjects.RootType),
            (PublishedObjects.SnapshotAttribute, "1"),
            (Keeping.Attribute, owner.Address.ToString()),
            ("padding", new string('x', _blobs.Count % 3 * 1500)),
            .. new SitePointer(blob.BlobId, Previous: null, DateTimeOffset.UnixEpoch, Name: null).Attributes,
        ];
        ledger.Ok(owner, [.. attributes.Where(_ => random.Next(4) > 0).Select(pair => new SetAttribute(blob.Id, pair.Key, pair.Value))]);
        _blobs.Add(random.Next(2) == 0 ? blob.Id : Assert.Single(ledger.Ok(owner, new ShareBlob(blob.Id)).Created));
    }

    private void Renew(ObjectId blob)
    {
        bool isShared = ledger.Machine.FindObject(blob) is SharedBlob;
        if (isShared)
            ledger.Run(ledger.Developer, new FundSharedBlob(blob, 100_000));
        Command extension = isShared ? new ExtendSharedBlob(blob, 1) : new ExtendBlob(blob, 1);
        ledger.Run(ledger.Developer, extension);
    }
}
