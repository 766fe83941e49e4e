using Walrus.Sdk;

namespace Walrus.Network.Tests.Packages.Client;

/// <summary>Tests how a download limits its work to the paths that it concerns.</summary>
public sealed class FolderSelectionTests
{
    [Theory]
    [InlineData("train/**", "train")]
    [InlineData("train/d/", "train/d")]
    [InlineData("train/c*.png", "train/c")]
    [InlineData("train/c.png", "train/c.png")]
    [InlineData("train\\c.png", "train")]
    [InlineData("train/./c.png", "train")]
    [InlineData("./train/**", "")]
    [InlineData("**/*.png", "")]
    public void A_globs_prefix_is_its_literal_start(string glob, string prefix) =>
        Assert.Equal([prefix], new FileSelection([glob], exclude: []).Prefixes);

    [Fact]
    public void Every_selected_path_starts_with_the_prefix_of_its_glob()
    {
        string[] parts = ["a", "A", "b", ".", "/", "\\", "*", "**"];
        string[] paths = ["a", "A", "b", ".a", "a.b", "ab", "a/a", "a/b", "a/.a", "b/a", "a/b/a", "a/A/b", "ab/a", ".a/b"];
        IEnumerable<string> globs = parts.SelectMany(_ => parts, string.Concat).SelectMany(_ => parts, string.Concat)
            .SelectMany(_ => parts.Append(""), string.Concat)
            .Where(static glob => !glob.Split('/', '\\').Contains(".."));

        foreach (string glob in globs)
        {
            FileSelection selection = new([glob], exclude: []);
            Assert.All(paths.Where(selection.Contains), path => Assert.StartsWith(selection.Prefixes[0], path, StringComparison.Ordinal));
        }
    }

    [Fact]
    public void Deleting_many_files_lists_each_of_their_folders_once() => Assert.Equal(
        ["old/deep", "old"], FolderContents.FoldersAbove([.. Enumerable.Range(0, 1000).Select(static i => $"old/{i}"), "old/deep/a", "b"]));
}
