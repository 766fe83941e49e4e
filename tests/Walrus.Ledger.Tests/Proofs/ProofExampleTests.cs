using System.Runtime.CompilerServices;
using System.Text.Json;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Ledger.Checkpoints;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Proofs;
using Walrus.Support.Ledgers;

namespace Walrus.Ledger.Tests.Proofs;

/// <summary>Checks that the example proof for other implementations is valid, and matches the proof that this program produces.</summary>
public sealed class ProofExampleTests
{
    private static readonly JsonElement Example = JsonElement.Parse(File.ReadAllText(ExampleFile()));

    [Fact]
    public void The_example_proof_verifies_against_its_genesis()
    {
        Genesis genesis = BcsFormat.FromBytes<Genesis>(Bytes("genesis"));
        Assert.Equal(Example.GetProperty("networkId").GetString(), genesis.ComputeNetworkId().ToString());
        CommitteeRoster first = CommitteeRoster.First(genesis);
        AvailabilityProof proof = BcsFormat.FromBytes<AvailabilityProof>(Bytes("proof"));
        BlobId blob = BlobId.Parse(Example.GetProperty("blobId").GetString()!);
        AvailabilityStatement statement =
            new AvailabilityVerifier(genesis.ComputeNetworkId(), first, new CertificateVerifier()).RequireCertified(proof, blob).Statement;
        Assert.Equal(Example.GetProperty("height").GetUInt64(), statement.Height);
        Assert.Equal(Example.GetProperty("epoch").GetUInt32(), statement.Epoch.Value);
        Assert.Equal(Example.GetProperty("certifiedUntil").GetUInt32(), statement.CertifiedUntil!.Value.Value);
        Assert.Equal(2, proof.Handovers.Length);
    }

    [Fact, Scenario]
    public void The_example_proof_is_rejected_if_a_bit_is_changed()
    {
        Genesis genesis = BcsFormat.FromBytes<Genesis>(Bytes("genesis"));
        AvailabilityVerifier verifier = new(genesis.ComputeNetworkId(), CommitteeRoster.First(genesis), new CertificateVerifier());
        BlobId blob = BlobId.Parse(Example.GetProperty("blobId").GetString()!);
        byte[] proof = Bytes("proof");
        // Changing every 17th byte samples the whole proof without spending too much time on pairings.
        for (int i = 0; i < proof.Length; i += 17)
        {
            byte[] forged = [.. proof];
            forged[i] ^= (byte)(1 << (i % 8));
            Assert.ThrowsAny<Core.ProtocolException>(() => verifier.Verify(BcsFormat.FromBytes<AvailabilityProof>(forged), blob));
        }
    }

    [Fact]
    public void The_example_matches_the_generated_proof()
    {
        RealNetwork network = new();
        Assert.Equal(Convert.ToBase64String(BcsFormat.ToBytes(network.Genesis)), Example.GetProperty("genesis").GetString());
        Assert.Equal(Convert.ToBase64String(BcsFormat.ToBytes(network.Prove())), Example.GetProperty("proof").GetString());
    }

    private static byte[] Bytes(string name) => Example.GetProperty(name).GetBytesFromBase64();

    private static string ExampleFile([CallerFilePath] string source = "") =>
        Path.Combine(Path.GetDirectoryName(source)!, "..", "..", "..", "docs", "examples", "availability-proof.json");
}
