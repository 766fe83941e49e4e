using System.Collections.Immutable;

namespace Walrus.Core.Quilts;

/// <summary>The ordered list of a quilt's patches. This type is immutable.</summary>
internal sealed class QuiltIndex
{
    internal QuiltIndex(ImmutableArray<QuiltPatch> patches) => Patches = patches;

    /// <summary>The patches; packers sort them by the bytes of their identifiers.</summary>
    public ImmutableArray<QuiltPatch> Patches { get; }

    /// <summary>Returns the first patch with this identifier, or null if there is none.</summary>
    public QuiltPatch? Find(string identifier) =>
        Patches.FirstOrDefault(patch => string.Equals(patch.Identifier, identifier, StringComparison.Ordinal));

    /// <summary>Returns the patches that have a tag with this key and value.</summary>
    public IEnumerable<QuiltPatch> WithTag(string key, string value) =>
        Patches.Where(patch => string.Equals(patch.Tags[key], value, StringComparison.Ordinal));
}
