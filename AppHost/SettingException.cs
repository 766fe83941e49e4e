namespace Walrus.AppHost;

/// <summary>A setting is invalid. The message names the setting and is shown to the user without further details.</summary>
internal sealed class SettingException(string message) : Exception(message);
