using Walrus.Client.Reading;
using Walrus.Core.Quilts;

namespace Walrus.Client.Quilts;

/// <summary>The result of reading a quilt's index.</summary>
/// <param name="Index">The index, which lists the quilt's files.</param>
/// <param name="Served">The bytes that each node served for this read.</param>
internal sealed record QuiltListing(QuiltIndex Index, ServedTally Served);
