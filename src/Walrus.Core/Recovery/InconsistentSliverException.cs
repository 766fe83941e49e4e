namespace Walrus.Core.Recovery;

/// <summary>
/// Thrown when verified symbols decode to a sliver that does not match the metadata, which means that the blob was encoded incorrectly. The
/// exception carries the proof.
/// </summary>
internal sealed class InconsistentSliverException : ProtocolException
{
    /// <summary>Creates the exception with its proof.</summary>
    public InconsistentSliverException(InconsistencyProof proof)
        : base(
            $"The blob is inconsistent: {proof.Axis} sliver {proof.Target} decodes to other data than its metadata says.") => Proof = proof;

    /// <summary>The proof, which can be verified with the metadata alone.</summary>
    public InconsistencyProof Proof { get; }
}
