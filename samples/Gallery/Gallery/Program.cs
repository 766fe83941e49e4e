using Amazon.S3;
using Gallery;
using Walrus;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.Logging.AddFilter("Microsoft.AspNetCore", LogLevel.Warning);

WalrusBucketSettings photos = builder.AddWalrusS3Client("photos");
WebApplication app = builder.Build();

using HttpClient http = new();
Album album = new(app.Services.GetRequiredService<IAmazonS3>(), photos.Name, http);
if (builder.Configuration["Gallery:Examples"] is { } examples)
    await album.AddExamplesAsync(examples);

using HttpClient gateway = new() { BaseAddress = builder.Configuration.GetRequiredSection("Gallery:Gateway").Get<Uri>() };
using HttpClient nodes = new() { Timeout = TimeSpan.FromSeconds(3) };
app.MapGallery(album, new Inspector(gateway, nodes, builder.Configuration.GetValue<Uri>("Gallery:Dashboard")));
app.MapBucketEvents(album, builder.Configuration.GetRequiredSection("Gallery:EventToken").Value!);
await app.RunAsync();
