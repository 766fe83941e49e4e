using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Availability;

/// <summary>A new value for a key of the availability map.</summary>
/// <param name="Key">The key.</param>
/// <param name="ValueHash">Hash of its value; null for none.</param>
internal readonly record struct SparseMerkleChange(Bytes32 Key, Bytes32? ValueHash);
