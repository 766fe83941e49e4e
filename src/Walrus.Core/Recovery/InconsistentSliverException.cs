namespace Walrus.Core.Recovery;

/// <summary>
/// Verified symbols decode to a sliver that the metadata contradicts: the blob was written incorrectly, and here is the proof.
/// </summary>
public sealed class InconsistentSliverException : ProtocolException
{
    /// <summary>Creates the exception with its proof.</summary>
    public InconsistentSliverException(InconsistencyProof proof)
        : base(
            $"The blob is inconsistent: {proof.Axis} sliver {proof.Target} decodes to other data than its metadata says.") => Proof = proof;

    /// <summary>The proof, which can be verified with the metadata alone.</summary>
    public InconsistencyProof Proof { get; }
}
