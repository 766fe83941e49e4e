using Walrus.Core;

namespace Walrus.Ledger.Snapshots;

/// <summary>Thrown when a snapshot belongs to another ledger or is corrupt.</summary>
internal sealed class InvalidSnapshotException : ProtocolException
{
    /// <summary>Creates the exception with a description of the problem.</summary>
    public InvalidSnapshotException(string what) : base($"The snapshot is invalid: {what}.") { }
}
