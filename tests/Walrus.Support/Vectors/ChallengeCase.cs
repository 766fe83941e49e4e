namespace Walrus.Support.Vectors;

/// <summary>The parts of challenge-answers.json that describe answers and disputes.</summary>
internal sealed record ChallengeFile(ChallengeCase[] Cases, DisputeFile Disputes);

/// <summary>A round of challenges on real blobs.</summary>
internal sealed record ChallengeCase(
    int NShards,
    string Seed,
    ChallengedBlobCase[] Blobs,
    string[] Challenged,
    ValueCase[] Values,
    PairCase Pair,
    ShardAnswersCase[] Answers,
    string[] Commitments,
    WrongValuesCase[] Negative);

/// <summary>An eligible blob. The block is specified only if the blob is challenged.</summary>
internal sealed record ChallengedBlobCase(
    int Size, Content Generator, string BlobIdHex, int SymbolSize, bool Challenged, int Block, int BlockLength);

/// <summary>One value, with the indices of the two slivers that intersect at it.</summary>
internal sealed record ValueCase(
    string BlobIdHex, int PrimaryShard, int SecondaryShard, int PrimaryIndex, int SecondaryIndex, string ValueHex);

/// <summary>The values of two shards and their answer.</summary>
internal sealed record PairCase(int Shard, int With, string ValuesHex, string Answer);

/// <summary>A shard's answers, one for each shard that it is paired with.</summary>
internal sealed record ShardAnswersCase(int Shard, string[] Answers);

/// <summary>Values that do not hash to the pair's answer.</summary>
internal sealed record WrongValuesCase(string Why, string ValuesHex);

/// <summary>A value that two shards disagree about.</summary>
internal sealed record DisputeFile(
    int NShards, int Size, Content Generator, string BlobIdHex, int Shard, int With,
    int SourceIndex, int TargetIndex, int Block, DisputeCase[] Cases);

/// <summary>The prover's evidence, and whether it proves the claim.</summary>
internal sealed record DisputeCase(
    string Why, string ClaimedHex, string OwnHex, string SymbolHex, string?[] ProofPath, string SourceSliverRoot, bool ProverIsRight);
