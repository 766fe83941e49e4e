using System.Reflection;
using Walrus.Client.Text;

namespace Walrus.Client.Health;

/// <summary>
/// The catalog of everything that <c>/health</c> or the timeline of incidents can report. Each subject declares its problems in a file of
/// its own. No other code spells a problem's name.
/// </summary>
internal static partial class Problems
{
    /// <summary>All problems and events, ordered by name.</summary>
    public static IReadOnlyList<ProblemKind> All => Index.All;

    // Two consecutive probes must fail, so that a restart or a brief overload is not reported.
    private static TimeSpan TwoProbes => TimeSpan.FromSeconds(16);

    /// <summary>Returns the problem with this name. A name from another release gets a plain title and an unknown risk.</summary>
    public static ProblemKind Get(string name) => Index.ByName.GetValueOrDefault(name) ?? new ProblemKind(name, Risk.Unknown)
    {
        Title = new($"{{subject}} has the problem {name.AsName()}", $"{{subject}} had the problem {name.AsName()}"),
        Cause = "A process of another release has reported it.",
        Remedy = "See the log of the process that reports it, and the manual of its release.",
    };

    // This is a class of its own, because the parts of a partial class are initialized in no defined order.
    private static class Index
    {
        public static readonly ProblemKind[] All =
        [
            .. typeof(Problems).GetFields(BindingFlags.Public | BindingFlags.Static)
                .Select(static declaration => (ProblemKind)declaration.GetValue(null)!)
                .OrderBy(static kind => kind.Name, StringComparer.Ordinal),
        ];

        public static readonly Dictionary<string, ProblemKind> ByName = All.ToDictionary(static kind => kind.Name);
    }
}
