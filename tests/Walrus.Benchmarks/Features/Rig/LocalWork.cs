using System.Security.Cryptography;

namespace Walrus.Benchmarks.Features.Rig;

/// <summary>The baselines that need no server.</summary>
internal static class LocalWork
{
    public static Task<Measurement> HashAsync(string folder) => MeasureAsync("hash", folder, static (_, _) => { });

    /// <summary>Hashes each file, and writes it to another folder.</summary>
    public static Task<Measurement> CopyAsync(string folder, string target) =>
        MeasureAsync("copy", folder, (name, content) => Inputs.WriteFile(Path.Combine(target, name), content));

    private static Task<Measurement> MeasureAsync(string name, string folder, Action<string, byte[]> use) =>
        FamilyMeter.MeasureAsync(name, () =>
        {
            foreach (string file in Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories))
            {
                byte[] content = File.ReadAllBytes(file);
                SHA256.HashData(content);
                use(Path.GetRelativePath(folder, file), content);
            }

            return Task.CompletedTask;
        });
}
