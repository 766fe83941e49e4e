using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Objects;

/// <summary>The permission that a capability grants.</summary>
internal enum CapabilityRole : byte
{
    /// <summary>Permission to set the subsidy rates.</summary>
    SubsidyAdmin = 0,

    /// <summary>Permission to authorize new code without a vote.</summary>
    EmergencyUpgrade = 1,
}

/// <summary>A permission that is created at genesis. Its holder can transfer or destroy it.</summary>
/// <param name="Id">The object's id.</param>
/// <param name="Owner">The account that holds the capability.</param>
/// <param name="Role">The permission that the capability grants.</param>
internal sealed record Capability(ObjectId Id, Address? Owner, CapabilityRole Role) : LedgerObject(Id, Owner)
{
    internal override byte KindNumber => 7;

    private protected override void WriteFields(BcsWriter writer) => writer.U8((byte)Role);

    internal static Capability ReadFields(ObjectId id, Address? owner, ref BcsReader reader) => new(id, owner, (CapabilityRole)reader.U8());
}
