using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Challenges;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Objects;
using Walrus.Support.Ledgers;

namespace Walrus.Ledger.Tests.Challenges;

public sealed class SampledBlobsTests
{
    [Fact]
    public void A_sampled_blob_keeps_its_encoding_after_it_is_deleted_and_the_state_is_reloaded()
    {
        Genesis genesis = Make.Genesis(epochMs: TestLedger.DayMs) with { Parameters = [new(GovernedParameter.ChallengeRounds, 3)] };
        ChallengeBench bench = new(genesis.With(Feature.CompactBlobs));
        TestLedger ledger = bench.Ledger;
        BlobObject full = Store(EncodingType.RS2), compact = Store(EncodingType.Compact);
        bench.Hold(0);
        AssertSample();

        ledger.Ok(ledger.Developer, new DeleteBlob(full.Id), new DeleteBlob(compact.Id));

        AssertSample();
        BcsWriter writer = new();
        bench.Machine.Challenge.Write(writer);
        BcsReader reader = new(writer.Written.Span);
        Assert.Equal(compact.BlobId, Assert.Single(EpochChallenge.Read(ref reader).Rounds[0].Opening!.GoneWithColumns));
        reader.End();

        BlobObject Store(EncodingType type) =>
            ledger.Certify(ledger.Developer, ledger.Register(ledger.Developer, root: 1, deletable: true, type: type));

        void AssertSample()
        {
            SampledBlobs sample = bench.Machine.SampleOf(0)!;
            Assert.Equal((full.BlobId, compact.BlobId), (Assert.Single(sample.Full), Assert.Single(sample.Compact)));
        }
    }
}
