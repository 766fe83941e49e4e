using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Reads;

/// <summary>A gateway's claim of how many bytes one node served to it.</summary>
/// <param name="Node">The node.</param>
/// <param name="Bytes">The number of bytes that the node sent.</param>
[BcsRecord]
internal readonly partial record struct ServedBytes(ObjectId Node, ulong Bytes) : IBcs<ServedBytes>;
