using System.Collections.Immutable;

namespace Walrus.Core.Messages;

/// <summary>The content of a valid certificate.</summary>
/// <param name="Message">The message.</param>
/// <param name="Signers">The positions of the signers in the committee.</param>
/// <param name="Weight">The total number of shards that the signers hold.</param>
internal sealed record CertifiedMessage(ProtocolMessage Message, ImmutableArray<ushort> Signers, int Weight);
