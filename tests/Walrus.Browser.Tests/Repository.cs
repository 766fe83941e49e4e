namespace Walrus.Browser.Tests;

/// <summary>The checkout that these tests were built from.</summary>
internal static class Repository
{
    /// <summary>The full path of a file in it.</summary>
    /// <exception cref="FileNotFoundException">It is not there.</exception>
    public static string Find(string path)
    {
        for (DirectoryInfo? folder = new(AppContext.BaseDirectory); folder is not null; folder = folder.Parent)
        {
            if (File.Exists(Path.Combine(folder.FullName, "Walrus.Cloud.sln")))
                return File.Exists(Path.Combine(folder.FullName, path))
                    ? Path.Combine(folder.FullName, path)
                    : throw new FileNotFoundException($"{path} is missing; ./test installs it.");
        }

        throw new FileNotFoundException($"There is no Walrus.Cloud.sln above {AppContext.BaseDirectory}.");
    }
}
