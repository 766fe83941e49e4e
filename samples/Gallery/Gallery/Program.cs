using System.Data.Common;
using Amazon.S3;
using Gallery;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.Logging.AddFilter("Microsoft.AspNetCore", LogLevel.Warning);

using AmazonS3Client s3 = new(
    Setting("photos", "AccessKey"), Setting("photos", "SecretKey"), new AmazonS3Config { ServiceURL = Setting("photos", "Endpoint"), ForcePathStyle = true });
using HttpClient http = new();
Album album = new(s3, Setting("photos", "Bucket"), http);
if (builder.Configuration["Gallery:Examples"] is { } examples)
    await album.AddExamplesAsync(examples);

using HttpClient gateway = new() { BaseAddress = new Uri(Setting("storage", "Endpoint")) }, nodes = new() { Timeout = TimeSpan.FromSeconds(3) };
WebApplication app = builder.Build();
app.MapGallery(album, new Inspector(gateway, nodes, builder.Configuration.GetValue<Uri>("Gallery:Dashboard")));
await app.RunAsync();

string Setting(string connection, string key) =>
    new DbConnectionStringBuilder { ConnectionString = builder.Configuration.GetConnectionString(connection) }.TryGetValue(key, out object? value)
        ? (string)value
        : throw new InvalidOperationException($"The connection string '{connection}' has no {key}. Start Gallery.AppHost, which sets it.");
