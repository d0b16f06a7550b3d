package dev.highlander.cluster;

import dev.highlander.cluster.internal.protocol.Problems;
import dev.highlander.lock.Condition.Problem;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import javax.annotation.concurrent.GuardedBy;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.Message;
import org.jgroups.PhysicalAddress;
import org.jgroups.stack.Protocol;
import org.jgroups.util.ByteArray;
import org.jgroups.util.MessageBatch;
import org.jgroups.util.Util;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts and authenticates whole messages, headers included. It drops every message that is not sealed with the same secret
 * for the same cluster. It sits directly above the transport.
 *
 * <p>The cipher is AES-GCM with a 256-bit key. Eight bytes of each nonce are random for each process, and four are a counter.
 * When the counter is used up, the process draws another eight bytes. So no nonce occurs twice under a key.
 *
 * <p>A receiver drops a nonce that it has seen, and a message for another member. Outsiders can still see who talks to whom, how
 * much and when.
 *
 * <p>The encryption of JGroups is not used, because it leaves headers and empty messages readable, and does not support AES-GCM.
 */
final class Seal extends Protocol {
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;
    private static final long ALARM_EVERY_NANOS = 100_000_000L;

    private final SecretKey key;
    private final byte[] cluster;
    private final Consumer<Problem> alarm;
    // A cipher takes longer to make than to use, so each direction keeps one.
    @GuardedBy("itself")
    private final Cipher closing = cipher();

    @GuardedBy("itself")
    private final Cipher opening = cipher();

    private final SecureRandom random = new SecureRandom();

    @GuardedBy("this")
    private byte[] prefix = new byte[8];

    @GuardedBy("this")
    private int counter;

    private final ReplayWindow heard = new ReplayWindow();
    private final AtomicLong nextAlarm = new AtomicLong(System.nanoTime());

    Seal(ClusterSecret secret, String cluster, Consumer<Problem> alarm) {
        this.cluster = cluster.getBytes(StandardCharsets.UTF_8);
        this.key = secret.keyOf(cluster);
        this.alarm = alarm;
        random.nextBytes(prefix);
    }

    private static Cipher cipher() {
        try {
            return Cipher.getInstance("AES/GCM/NoPadding");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("This Java runtime can't encrypt with AES-GCM.", e);
        }
    }

    @Override
    public Object down(Message message) {
        if (message.getSrc() == null) {
            message.setSrc(local_addr);
        }
        byte[] sealed;
        try {
            sealed = close(Util.messageToBuffer(message));
        } catch (Exception e) {
            throw new IllegalStateException("A message can't be encrypted.", e);
        }
        Message outer = new BytesMessage(message.getDest(), sealed)
                .setSrc(message.getSrc())
                .setFlag(message.getFlags(), false);
        for (Message.TransientFlag flag : Message.TransientFlag.values()) {
            if (message.isFlagSet(flag)) {
                outer.setFlag(flag);
            }
        }
        return down_prot.down(outer);
    }

    @Override
    public @Nullable Object up(Message message) {
        Message opened = opened(message);
        return opened == null ? null : up_prot.up(opened);
    }

    @Override
    public void up(MessageBatch batch) {
        MessageBatch inner = new MessageBatch(
                batch.dest(), batch.sender(), batch.clusterName(), batch.multicast(), batch.getMode(), batch.size());
        for (Message message : batch) {
            Message opened = opened(message);
            if (opened != null) {
                inner.add(opened);
            }
        }
        if (!inner.isEmpty()) {
            up_prot.up(inner);
        }
    }

    private @Nullable Message opened(Message message) {
        try {
            byte[] plain = open(message.getArray(), message.getOffset(), message.getLength());
            Message inner = Util.messageFromBuffer(plain, 0, plain.length);
            if (inner.getSrc() == null || !inner.getSrc().equals(message.getSrc())) {
                return refused(message.getSrc());
            }
            boolean forUs = inner.getDest() == null
                    || inner.getDest().equals(local_addr)
                    || inner.getDest() instanceof PhysicalAddress; // a discovery request
            return forUs && recordIfNew(message.getArray(), message.getOffset()) ? inner : null;
        } catch (Exception _) {
            return refused(message.getSrc());
        }
    }

    /** Whether this message, which {@link #open} has accepted, is not a replay. */
    boolean recordIfNew(byte[] sealed, int offset) {
        ByteBuffer nonce = ByteBuffer.wrap(sealed, offset, NONCE_BYTES);
        return heard.recordIfNew(nonce.getLong(), nonce.getInt() & 0xffffffffL);
    }

    /** Drops a message. It limits the alarms, since an attacker can send any number of messages. */
    private @Nullable Message refused(@Nullable Address from) {
        long now = System.nanoTime();
        long next = nextAlarm.get();
        if (now - next >= 0 && nextAlarm.compareAndSet(next, now + ALARM_EVERY_NANOS)) {
            alarm.accept(Problems.notSealed(String.valueOf(from)));
        }
        return null;
    }

    byte[] close(ByteArray plain) throws GeneralSecurityException {
        byte[] nonce = nonce();
        byte[] sealed;
        synchronized (closing) {
            begin(closing, Cipher.ENCRYPT_MODE, nonce, 0);
            sealed = closing.doFinal(plain.getArray(), plain.getOffset(), plain.getLength());
        }
        return ByteBuffer.allocate(NONCE_BYTES + sealed.length)
                .put(nonce)
                .put(sealed)
                .array();
    }

    byte[] open(byte @Nullable [] sealed, int offset, int length) throws GeneralSecurityException {
        if (sealed == null || length < NONCE_BYTES + TAG_BITS / 8) {
            throw new GeneralSecurityException("too short for an encrypted message");
        }
        synchronized (opening) {
            begin(opening, Cipher.DECRYPT_MODE, sealed, offset);
            return opening.doFinal(sealed, offset + NONCE_BYTES, length - NONCE_BYTES);
        }
    }

    private void begin(Cipher cipher, int mode, byte[] nonce, int offset) throws GeneralSecurityException {
        cipher.init(mode, key, new GCMParameterSpec(TAG_BITS, nonce, offset, NONCE_BYTES));
        cipher.updateAAD(cluster);
    }

    private synchronized byte[] nonce() {
        if (++counter == 0) {
            prefix = new byte[8];
            random.nextBytes(prefix);
        }
        return ByteBuffer.allocate(NONCE_BYTES).put(prefix).putInt(counter).array();
    }
}
