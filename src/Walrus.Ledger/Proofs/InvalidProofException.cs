using Walrus.Core;

namespace Walrus.Ledger.Proofs;

/// <summary>The reason why a proof is invalid.</summary>
internal enum ProofFault
{
    /// <summary>A header belongs to another network.</summary>
    WrongNetwork,

    /// <summary>The proof is about another blob.</summary>
    WrongBlob,

    /// <summary>A header refers to a different committee than the trusted committee of its epoch.</summary>
    WrongCommittee,

    /// <summary>The certificate is for another block, or another header of that height.</summary>
    WrongMessage,

    /// <summary>The certificate has too few signers, or its signature is invalid.</summary>
    InvalidCertificate,

    /// <summary>The next committee in a hand-over does not match the hash in its header.</summary>
    WrongNextCommittee,

    /// <summary>A hand-over between the trusted committee and the header's committee is missing or out of order.</summary>
    MissingHandover,

    /// <summary>The path does not lead from the value to the header's availability root.</summary>
    WrongPath,
}

/// <summary>Thrown when a proof is forged, corrupt or incomplete. Nothing can be concluded about the blob.</summary>
internal sealed class InvalidProofException : ProtocolException
{
    /// <summary>Creates the exception with a fault and a message.</summary>
    public InvalidProofException(ProofFault fault, string message) : base(message) => Fault = fault;

    /// <summary>Creates the exception with a fault, a message and an inner exception.</summary>
    public InvalidProofException(ProofFault fault, string message, ProtocolException inner) : base(message, inner) => Fault = fault;

    /// <summary>The reason why the proof is invalid.</summary>
    public ProofFault Fault { get; }
}
