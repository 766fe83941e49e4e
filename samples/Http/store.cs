// dotnet run store.cs
using System.Text.Json.Nodes;

using HttpClient gateway = new() { BaseAddress = new Uri(Environment.GetEnvironmentVariable("G")!) };
using HttpResponseMessage response = await gateway.PutAsync("/v1/blobs?epochs=5", new ByteArrayContent(File.ReadAllBytes("photo.jpg")));
JsonNode result = JsonNode.Parse(await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync())!;
string blobId = (string)(result["newlyCreated"]?["blobObject"] ?? result["alreadyCertified"])!["blobId"]!;
byte[] copy = await gateway.GetByteArrayAsync($"/v1/blobs/{blobId}");
Console.WriteLine($"{blobId} {copy.Length}");
