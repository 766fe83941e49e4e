using Walrus.Client.Committees;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;

namespace Walrus.Node.Recovery;

/// <summary>
/// A member's signed statement that a column blob is invalid. It takes the place of an inconsistency proof, which would be as large as the
/// blob, and asks the receiver to repeat the check.
/// </summary>
internal sealed record InconsistencyClaim(ObjectId Member, SignedMessage Statement) : IBcs<InconsistencyClaim>
{
    public static InconsistencyClaim Read(ref BcsReader reader) => new(ObjectId.Read(ref reader), SignedMessage.Read(ref reader));

    public void Write(BcsWriter writer)
    {
        writer.Value(Member);
        writer.Value(Statement);
    }

    /// <exception cref="Core.ProtocolException">No member of this committee has signed that this blob is invalid.</exception>
    public void Verify(BlobId blob, CommitteeSnapshot committee)
    {
        int index = committee.IndexOf(Member) ?? throw new InvalidMessageException($"Node {Member} is not a member of the committee.");
        ProtocolMessage expected = new(committee.Epoch, new InvalidBlobIdMessage(blob));
        if (!Statement.SerializedMessage.Span.SequenceEqual(expected.ToBytes()))
            throw new InvalidMessageException($"The message does not declare blob {blob} invalid in epoch {committee.Epoch}.");
        Statement.Verify(committee.Certifying.Members[index].Key);
    }
}
