using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Signatures;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Founding;
using Walrus.Support.Ledgers;

namespace Walrus.Ledger.Tests.Committees;

public sealed class PossessionTests
{
    [Fact]
    public void A_cached_proof_is_not_accepted_for_another_epoch_account_or_key()
    {
        KeyRing keys = new(folder: null, seed: 1);
        BlsSecretKey key = keys.Protocol("one"), other = keys.Protocol("other");
        ProofOfPossession claim = new(Make.Address(1), key.PublicKey);
        Epoch epoch = new(3);
        byte[] proof = ProofOfPossession.Prove(key, epoch, claim.Account).Bytes.ToArray();
        BlsPossessionVerifier verifier = new();
        for (int time = 0; time < 2; time++)
        {
            Assert.True(verifier.IsProven(claim, epoch, proof));
            Assert.False(verifier.IsProven(claim, epoch.Plus(1), proof));
            Assert.False(verifier.IsProven(claim with { Account = Make.Address(2) }, epoch, proof));
            Assert.False(verifier.IsProven(claim with { Key = other.PublicKey }, epoch, proof));
            Assert.False(verifier.IsProven(claim, epoch, ProofOfPossession.Prove(other, epoch, claim.Account).Bytes.ToArray()));
        }
    }
}
