using Walrus.Cli.Options;
using Walrus.Sdk;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Walrus.Cli.Configuration;

/// <summary>
/// The fields that this CLI reads from the official client's configuration. The other fields apply only to other ledgers.
/// </summary>
/// <param name="Gateway">The first entry of <c>rpc_urls</c>.</param>
/// <param name="KeyFile">The path in <c>wallet_config</c>.</param>
internal sealed record ClientConfiguration(Uri? Gateway, string? KeyFile)
{
    private const string Contexts = "contexts";
    private const string DefaultContext = "default_context";
    private const string Urls = "rpc_urls";
    private const string Wallet = "wallet_config";

    /// <summary>Reads a configuration file. A context is a named section of the file.</summary>
    /// <exception cref="CommandFailedException">The file or context does not exist, or is invalid.</exception>
    public static ClientConfiguration Read(string path, string? context)
    {
        if (!File.Exists(path))
        {
            string name = SecretContent.MayBeKey(path) ? "with the given name, which is not shown because it may be a key" : $"'{path}'";
            throw new CommandFailedException($"There is no configuration file {name}.", "Choose another one with --config.");
        }

        try
        {
            using StreamReader text = new(path);
            YamlStream documents = [];
            documents.Load(text);
            YamlMappingNode root = documents.Documents.Count > 0 ? documents.Documents[0].RootNode.AsFields("the file") : [];
            return Of(Choose(root, context, path), Path.GetDirectoryName(Path.GetFullPath(path))!);
        }
        catch (YamlException exception)
        {
            throw new CommandFailedException(
                $"'{path}' is not a client configuration: {exception.Message.TrimEnd('.')} (line {exception.Start.Line}).",
                "Correct the file, or choose another one with --config.");
        }
    }

    private static YamlMappingNode Choose(YamlMappingNode root, string? context, string path)
    {
        if (root.Find(Contexts) is not { } found)
        {
            return context is null ? root : throw new CommandFailedException($"'{path}' has no contexts.", "Leave out --context.");
        }

        YamlMappingNode contexts = found.AsFields(Contexts);
        string names = string.Join(", ", contexts.Children.Keys);
        string name = context ?? root.Find(DefaultContext)?.AsText(DefaultContext)
            ?? throw new CommandFailedException($"'{path}' names no {DefaultContext}.", $"Choose one with --context: {names}.");
        return contexts.Find(name)?.AsFields(name)
            ?? throw new CommandFailedException($"'{path}' has no context '{name}'.", $"Choose one with --context: {names}.");
    }

    private static ClientConfiguration Of(YamlMappingNode fields, string folder)
    {
        YamlNode? url = fields.Find(Urls)?.AsList(Urls).FirstOrDefault();
        string? wallet = fields.Find(Wallet) switch
        {
            YamlMappingNode parts => parts.Find("path")?.AsText($"{Wallet}.path"),
            { } file => file.AsText(Wallet),
            null => null,
        };
        return new ClientConfiguration(url is null ? null : UrlOf(url), wallet is null ? null : HomePath.Resolve(wallet, folder));
    }

    private static Uri UrlOf(YamlNode node)
    {
        string text = node.AsText(Urls);
        return NetworkOptions.Find(text)
            ?? throw new YamlException(node.Start, node.End, $"invalid value '{text}' for {Urls}: expected {NetworkOptions.UrlForm}");
    }
}

/// <summary>Resolves paths in configuration files, where no shell expands <c>~</c> to the home folder.</summary>
internal static class HomePath
{
    /// <summary>
    /// Resolves a path against the home folder if it starts with <c>~</c>, and otherwise against <paramref name="folder"/>.
    /// </summary>
    public static string Resolve(string path, string folder) =>
        path == "~" || path.StartsWith("~/", StringComparison.Ordinal)
            ? Path.Join(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), path[1..])
            : Path.Combine(folder, path);
}
