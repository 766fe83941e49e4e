using Walrus.Client.Http;
using Walrus.Core.Identifiers;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Gateway.Http;

/// <summary>Addresses and ids look alike, but nobody has the key of an id, so whatever is sent to one is lost.</summary>
internal static class RecipientCheck
{
    /// <exception cref="RefusalException">The address is the id of an object or a storage node.</exception>
    public static void RequireNoObjectAt(this LedgerReplica replica, Address recipient)
    {
        ObjectId id = new(recipient.Bytes);
        if (replica.Read(machine => machine.FindNode(id) is not null || machine.FindObject(id) is not null))
        {
            throw new RefusalException(
                ErrorStatus.InvalidArgument, "INVALID_RECIPIENT", $"{recipient} is the id of an object, not the address of an account");
        }
    }
}
