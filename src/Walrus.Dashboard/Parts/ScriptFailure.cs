using Microsoft.JSInterop;

namespace Walrus.Dashboard.Parts;

/// <summary>A call into the browser that has failed. A component reports it, because it would otherwise end the whole page.</summary>
internal static class ScriptFailure
{
    public const string Advice = "The browser could not run this page's script. Reload the page.";

    /// <summary>A call is canceled if the browser does not answer within a minute.</summary>
    public static bool Is(Exception exception) => exception is JSException or JSDisconnectedException or TaskCanceledException;
}
