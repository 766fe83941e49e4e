using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Availability;

/// <summary>A new value hash for a key of the availability map. A null hash removes the key.</summary>
internal readonly record struct SparseMerkleChange(Bytes32 Key, Bytes32? ValueHash);
