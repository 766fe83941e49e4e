using System.Collections.Specialized;
using System.Web;
using Walrus.Client.S3;
using Walrus.Support.Listing;
using Walrus.System.Tests.S3Clients.Places;

namespace Walrus.System.Tests.S3Clients.Clients;

[Suite(Suite.S3Clients)]
[Needs(Tool.LatestS3Clients)]
public sealed class OneServerListingTests(OneServer place) : ListingTests(place), IClassFixture<OneServer>;

[Suite(Suite.S3Clients)]
[Needs(Tool.LatestS3Clients, Tool.Nginx, Tool.Postgres)]
public sealed class TwoGatewaysListingTests(TwoGateways place) : ListingTests(place), IClassFixture<TwoGateways>;

/// <summary>Tests listings of a large bucket. Each key is uploaded in a separate request, without retries.</summary>
public abstract class ListingTests(Place place)
{
    [Fact]
    public async Task Random_listings_of_a_hundred_thousand_keys_match_a_reference_model()
    {
        using HttpClient http = place.CreateHttpClient();
        S3Signer signer = new(new Uri(place.Endpoint), Place.AccessKey, place.SecretKey, TimeProvider.System);

        // Exclude keys such as "../..", because nginx rejects a path that goes above its root.
        ListingModel model = new(50 * Terminal.CampaignFiles, static key => key.Split('/').Count(static segment => segment == "..") < 2);
        await SendAsync(HttpMethod.Put, key: "");
        await Parallel.ForEachAsync(
            model.Keys, new ParallelOptions { MaxDegreeOfParallelism = 64 }, async (key, _) => await SendAsync(HttpMethod.Put, key));

        await model.CompareAsync(query => SendAsync(HttpMethod.Get, key: "", query), maxPage: 1100);

        async Task<string> SendAsync(HttpMethod method, string key, string query = "")
        {
            NameValueCollection parameters = HttpUtility.ParseQueryString(query);
            using HttpRequestMessage request =
                signer.CreateRequest(method, $"/bucket/{key}", parameters.AllKeys.ToDictionary(name => name!, name => parameters[name]!));
            using HttpResponseMessage response = await http.SendAsync(request);
            string text = await response.Content.ReadAsStringAsync();
            if (!response.IsSuccessStatusCode)
                Assert.Fail($"{request.RequestUri}: {text}\n{place.Log}");
            return text;
        }
    }
}
