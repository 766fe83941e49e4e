using Walrus.Core.Files;

namespace Walrus.Hosting.Process;

/// <summary>
/// A marker file that exists in the data folder while a network is being founded. Keys are written before the ledger. If the marker exists,
/// the keys are from an interrupted founding and can be reused. Otherwise they belong to a network whose ledger is missing.
/// </summary>
internal static class FoundingNote
{
    private const string Name = "founding";

    public static bool Exists(string folder) => File.Exists(Path.Combine(folder, Name));

    public static void Write(string folder)
    {
        if (!Exists(folder))
            DurableFile.Create(Path.Combine(folder, Name), []);
    }

    public static void Remove(string folder) => File.Delete(Path.Combine(folder, Name));
}
