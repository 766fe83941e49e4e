using Walrus.Client.Ledger;
using Walrus.Core;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Checkpoints;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Runtime.Replication.Following;

/// <summary>Copies blocks from an untrusted member. It accepts only blocks that lead to a checkpoint of the current committee.</summary>
internal sealed class SignedBlocks(LedgerReplica replica, LedgerFounding founding, FollowedBlocks writer)
{
    /// <summary>
    /// Copies new blocks and returns whether the ledger grew. If the member is down, behind or dishonest, the caller tries the next one.
    /// </summary>
    public async Task<bool> TryCopyAsync(LedgerSource member, TimeSpan wait, CancellationToken cancellationToken)
    {
        (LedgerHead head, CommitteeRoster committee) =
            replica.Read(static machine => (machine.Head, CommitteeRoster.Of(machine.CurrentCommittee)));
        try
        {
            if ((await member.GetBlocksAsync(head.Height + 1, limit: 1, wait, cancellationToken)).Blocks.IsEmpty)
                return false;
            Checkpoint checkpoint = await member.Ledger.GetCheckpointAsync(cancellationToken);
            if (checkpoint.Header.Epoch > committee.Epoch)
                checkpoint = (await member.Ledger.GetHandoverAsync(committee.Epoch, cancellationToken)).Checkpoint;
            checkpoint.Verify(committee, founding.Certificates);
            if (checkpoint.Header.Height > head.Height)
                await CopyAsync(member, head, checkpoint.Header, cancellationToken);
        }
        catch (Exception ex) when (ex is LedgerApiException or ProtocolException or InvalidDataException)
        {
            return false;
        }

        return replica.Read(static machine => machine.Head.Height) > head.Height;
    }

    /// <summary>
    /// Copies blocks in two passes, because an epoch's blocks may not fit in memory. The first pass verifies the chain and keeps one hash
    /// for each range.
    /// </summary>
    private async Task CopyAsync(LedgerSource member, LedgerHead head, BlockHeader signed, CancellationToken cancellationToken)
    {
        List<Link> links = [new(head.Height, head.Hash)];
        Block[] last = [];
        while (links[^1].Height < signed.Height)
        {
            last = await FetchAsync(member, links[^1], signed.Height, cancellationToken);
            links.Add(Link.To(last[^1].Header));
        }

        Require(links[^1] == Link.To(signed));
        foreach ((Link from, Link to) in links.Zip(links.Skip(1)).SkipLast(1))
        {
            Block[] blocks = await FetchAsync(member, from, to.Height, cancellationToken);
            Require(Link.To(blocks[^1].Header) == to);
            await writer.WriteAsync(blocks, cancellationToken);
            if (replica.Read(static machine => machine.Head.Height) < to.Height)
                return;
        }

        await writer.WriteAsync(last, cancellationToken);
    }

    /// <summary>Fetches at least one block, and verifies that each block links to its predecessor.</summary>
    private static async Task<Block[]> FetchAsync(LedgerSource member, Link after, ulong upTo, CancellationToken cancellationToken)
    {
        int limit = (int)Math.Min(upTo - after.Height, BlockRange.MaxBlocks);
        BlockRange range = await member.GetBlocksAsync(after.Height + 1, limit, TimeSpan.Zero, cancellationToken);
        Require(range.Blocks.Length > 0 && range.Blocks.Length <= limit);
        foreach (BlockHeader header in range.Blocks.Select(static block => block.Header))
        {
            Require(header.Height == after.Height + 1 && header.Previous == after.Hash);
            after = Link.To(header);
        }

        return [.. range.Blocks];
    }

    private static void Require(bool holds)
    {
        if (!holds)
            throw new InvalidDataException("The blocks do not lead to the checkpoint.");
    }

    private readonly record struct Link(ulong Height, Bytes32 Hash)
    {
        public static Link To(BlockHeader header) => new(header.Height, header.ComputeHash());
    }
}
