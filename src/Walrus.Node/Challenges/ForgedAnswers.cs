using Walrus.Core.Challenges;
using Walrus.Core.Hashing;
using Walrus.Runtime.Nodes;

namespace Walrus.Node.Challenges;

/// <summary>Implements <see cref="ChallengeConduct.AnswersWrongly"/>, a fault that tests and the dashboard can inject.</summary>
internal static class ForgedAnswers
{
    public static NodeAnswers Apply(ChallengeConduct conduct, NodeAnswers honest) =>
        conduct == ChallengeConduct.AnswersWrongly ? honest with { Shards = [.. honest.Shards.Select(Forge)] } : honest;

    private static ShardAnswers Forge(ShardAnswers honest) =>
        honest with { Answers = [.. honest.Answers.Select(static answer => Blake2b256.Hash(answer.ToArray()))] };
}
