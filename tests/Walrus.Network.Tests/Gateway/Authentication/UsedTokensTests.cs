using Walrus.Client.Http;
using Walrus.Gateway.Authentication;
using Walrus.Runtime.Http;

namespace Walrus.Network.Tests.Gateway.Authentication;

public sealed class UsedTokensTests
{
    private const int Most = 10_000;

    [Fact]
    public void Used_tokens_are_remembered_until_they_expire_up_to_a_limit()
    {
        UsedTokens used = new();
        for (int token = 0; token < Most; token++)
            used.Take($"{token}", lastSecond: 100, now: 1);
        Assert.Equal((ErrorStatus.Unavailable, "TOO_MANY_TOKENS"), Refuse(used, "another", now: 100));
        used.GiveBack("0");
        Assert.Equal((ErrorStatus.ResourceExhausted, "TOKEN_ALREADY_USED"), Refuse(used, "1", now: 100));
        used.Take("another", lastSecond: 200, now: 100);
        used.Take("1", lastSecond: 200, now: 101);
    }

    private static (ErrorStatus, string) Refuse(UsedTokens used, string token, ulong now)
    {
        RefusalException refused = Assert.Throws<RefusalException>(() => used.Take(token, lastSecond: 200, now));
        return (refused.Envelope!.Status, refused.Envelope.Reason);
    }
}
