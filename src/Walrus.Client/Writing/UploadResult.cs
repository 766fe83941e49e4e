using System.Collections.Immutable;
using Walrus.Core.Messages;

namespace Walrus.Client.Writing;

/// <summary>An upload that a quorum has confirmed.</summary>
/// <param name="Certificate">The verified aggregate of the quorum's confirmations.</param>
/// <param name="Nodes">The result for each node, in committee order. Nodes that did not confirm repair themselves.</param>
internal sealed record UploadResult(ConfirmationCertificate Certificate, ImmutableArray<NodeUploadResult> Nodes);
