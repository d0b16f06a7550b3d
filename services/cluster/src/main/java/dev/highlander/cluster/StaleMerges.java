package dev.highlander.cluster;

import org.jgroups.EmptyMessage;
import org.jgroups.Message;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.stack.Protocol;
import org.jgroups.util.MessageBatch;

/**
 * Cancels a finished merge for members that answer its request too late. Otherwise they wait seconds for that merge to end, and
 * refuse every other merge.
 *
 * <p>This happens when a member is unreachable during a merge, and receives the request after the network has healed. The
 * protocol sits directly below {@link GMS}.
 */
final class StaleMerges extends Protocol {
    @Override
    public Object up(Message message) {
        cancelIfStale(message);
        return up_prot.up(message);
    }

    @Override
    public void up(MessageBatch batch) {
        batch.forEach(this::cancelIfStale);
        up_prot.up(batch);
    }

    private void cancelIfStale(Message message) {
        if (up_prot instanceof GMS membership) {
            GMS.GmsHeader header = message.getHeader(membership.getId());
            if (header != null
                    && header.getType() == GMS.GmsHeader.MERGE_RSP
                    && !membership.getMerger().matchMergeId(header.getMergeId())) {
                GMS.GmsHeader over = new GMS.GmsHeader(GMS.GmsHeader.CANCEL_MERGE).mergeId(header.getMergeId());
                down_prot.down(new EmptyMessage(message.getSrc()).putHeader(membership.getId(), over));
            }
        }
    }
}
