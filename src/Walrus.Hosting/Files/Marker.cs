using Walrus.Core.Files;

namespace Walrus.Hosting.Files;

/// <summary>An empty file that says something by existing.</summary>
internal sealed record Marker(string Path)
{
    public bool IsSet => File.Exists(Path);

    /// <summary>Durably creates the file, unless it exists.</summary>
    public void Set()
    {
        if (!IsSet)
            DurableFile.Create(Path, []);
    }

    public void Clear()
    {
        if (IsSet)
            File.Delete(Path);
    }
}
