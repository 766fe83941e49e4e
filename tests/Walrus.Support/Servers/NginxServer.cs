namespace Walrus.Support.Servers;

/// <summary>
/// A proxy on loopback before a server of this machine. Where root starts it, its workers run as the user that Debian's package gives them.
/// </summary>
public sealed class NginxServer : IAsyncDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("walrus-nginx-").FullName;
    private readonly int _port = FreePorts.Take();

    private NginxServer() { }

    /// <summary>Whether its connections are those of another user than this process's.</summary>
    public static bool IsAnotherUser => Environment.UserName == "root";

    /// <summary>Where it listens.</summary>
    public Uri Url => new($"http://127.0.0.1:{_port}");

    private string Configuration => Path.Combine(_folder, "nginx.conf");

    /// <summary>Starts it.</summary>
    /// <param name="server">What it passes requests on to.</param>
    /// <param name="more">What its configuration says about them beside that: none is needed.</param>
    public static async Task<NginxServer> StartAsync(Uri server, string more = "")
    {
        Needs.Check(Tool.Nginx);
        NginxServer nginx = new();
        await File.WriteAllTextAsync(nginx.Configuration, nginx.Configure(server, more));
        await nginx.RunAsync();
        return nginx;
    }

    public async ValueTask DisposeAsync()
    {
        await RunAsync("-s", "stop");
        Directory.Delete(_folder, recursive: true);
    }

    private Task<string> RunAsync(params string[] arguments) =>
        ServerProcess.RunAsync(
            ServerProcess.Find("nginx", "nginx", ["/usr/sbin"]), ["-c", Configuration, "-e", Path.Combine(_folder, "log"), .. arguments]);

    private string Configure(Uri server, string more) => $$"""
        {{(IsAnotherUser ? "user www-data;" : "")}}
        pid {{_folder}}/pid;
        error_log {{_folder}}/log;
        events {}
        http {
          access_log off;
          {{string.Join('\n', new[] { "client_body", "proxy", "fastcgi", "uwsgi", "scgi" }.Select(kind => $"{kind}_temp_path {_folder}/{kind};"))}}
          server {
            listen 127.0.0.1:{{_port}};
            location / {
              proxy_pass {{server.GetLeftPart(UriPartial.Authority)}};
              {{more}}
            }
          }
        }
        """;
}
