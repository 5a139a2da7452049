// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.net;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.EventLoop;
import io.netty.channel.nio.AbstractNioChannel;
import io.netty.handler.ssl.SslHandler;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory of the responses that clients have not read yet, over all connections. Thread-safe.
 *
 * <p>Small responses are always sent. The large results of watches wait, unencoded, until they fit into three quarters of the limit,
 * because one change wakes all watchers at once. The last quarter is kept for other reads, which are refused at the limit.
 *
 * <p>While responses need more than those three quarters, the most delayed readers are closed. A reader is delayed by the
 * time that it has fallen behind a minimum rate.
 */
// Channel failures reach the handlers, so the returned futures can be ignored.
@SuppressWarnings("FutureReturnValueIgnored")
public final class UnsentResponses {

    /** Responses up to this size are sent even at the limit. */
    public static final int SMALL_BYTES_MAX = 1 << 16;

    private static final long BYTES_PER_SECOND_MIN = 1 << 16;
    private static final long NANOS_PER_BYTE_MAX = TimeUnit.SECONDS.toNanos(1) / BYTES_PER_SECOND_MIN;

    /** A shorter delay may be a lost packet or a garbage collection. */
    private static final long DELAY_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);

    /** TCP reveals a slow reader's progress only in bursts, so a burst counts for up to this much of the time after it. */
    private static final long LEAD_NANOS_MAX = TimeUnit.SECONDS.toNanos(4);

    private static final long SWEEP_MILLIS = 100;

    private final long bytesMax;
    private final long watchBytesMax;
    private final LongSupplier ticker;
    private final Set<Reader> readers = ConcurrentHashMap.newKeySet();

    /** Includes the room of waiting responses whose turn has come. */
    private final AtomicLong bytes = new AtomicLong();

    private final AtomicLong waitingBytes = new AtomicLong();

    /** The size of the largest response that was refused since the last sweep. */
    private final AtomicLong refusedBytes = new AtomicLong();

    private final AtomicLong arrivals = new AtomicLong();
    private final AtomicBoolean isSweepScheduled = new AtomicBoolean();

    /** Smallest first, so that the watchers of a huge result do not hold up the others. */
    @GuardedBy("itself")
    private final NavigableSet<Waiting> waiting =
            new TreeSet<>(Comparator.comparingInt(Waiting::bytes).thenComparingLong(Waiting::arrival));

    /** How many connections are sending each large buffer. It counts once, however many they are. */
    @GuardedBy("itself")
    private final IdentityHashMap<ByteBuf, Integer> senders = new IdentityHashMap<>();

    private record Waiting(Reader reader, int bytes, long arrival, Runnable send) {}

    public UnsentResponses(long bytesMax, LongSupplier ticker) {
        this.bytesMax = bytesMax;
        this.watchBytesMax = bytesMax / 4 * 3;
        this.ticker = ticker;
    }

    /** Returns an instance that never holds back a response or closes a reader. */
    public static UnsentResponses unlimited() {
        return new UnsentResponses(Long.MAX_VALUE, () -> 0);
    }

    /**
     * Tracks a connection until it closes.
     *
     * @param onEviction runs on the event loop, before the connection is closed for its delay
     */
    public Reader add(Channel channel, Runnable onEviction) {
        Reader reader = new Reader(channel, onEviction);
        readers.add(reader);
        channel.closeFuture().addListener(closed -> remove(reader));
        return reader;
    }

    /** Returns the bytes that the socket has yet to take. Netty's own count stands still until a buffer is sent whole. */
    public static long backlogBytes(Channel channel) {
        ChannelOutboundBuffer buffer = channel.unsafe().outboundBuffer();
        if (buffer == null) {
            return 0;
        }
        // The kernel reports a socket as writable only when much of its buffer is free, which hides a slow reader's
        // progress.
        if (!buffer.isEmpty() && channel.unsafe() instanceof AbstractNioChannel.NioUnsafe socket) {
            socket.forceFlush();
        }
        return buffer.totalPendingWriteBytes() - buffer.currentProgress();
    }

    private void remove(Reader reader) {
        readers.remove(reader);
        Waiting own = reader.awaited;
        synchronized (waiting) {
            if (own != null && waiting.remove(own)) {
                waitingBytes.addAndGet(-own.bytes());
            }
        }
    }

    /** Even a response that exceeds the limit fits, if little else is unsent. */
    private boolean fits(int size, long limit) {
        return size <= SMALL_BYTES_MAX || bytes.get() + Math.min(size, limit - limit / 8) <= limit;
    }

    /** Changes the number of connections that send a buffer, and returns it. */
    private int addSenders(ByteBuf memory, int change) {
        synchronized (senders) {
            int count = senders.getOrDefault(memory, 0) + change;
            if (count == 0) {
                senders.remove(memory);
            } else {
                senders.put(memory, count);
            }
            return count;
        }
    }

    private void release(int size) {
        bytes.addAndGet(-size);
        if (waitingBytes.get() > 0) {
            resumeWaiting();
        }
    }

    private void resumeWaiting() {
        synchronized (waiting) {
            while (!waiting.isEmpty() && fits(waiting.first().bytes(), watchBytesMax)) {
                Waiting next = Objects.requireNonNull(waiting.pollFirst());
                waitingBytes.addAndGet(-next.bytes());
                bytes.addAndGet(next.bytes());
                next.reader().execute(() -> next.reader().resume(next));
            }
        }
    }

    private void scheduleSweep(EventLoop loop) {
        if (isSweepScheduled.compareAndSet(false, true)) {
            try {
                loop.schedule(() -> sweep(loop), SWEEP_MILLIS, TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException stopped) {
                isSweepScheduled.set(false);
            }
        }
    }

    /** Closes as few readers as will make room, by their last measured delays, and measures the others again. */
    private void sweep(EventLoop loop) {
        isSweepScheduled.set(false);
        long wantedBytes = waitingBytes.get() + refusedBytes.getAndSet(0);
        long excessBytes = bytes.get() + wantedBytes - watchBytesMax;
        if (excessBytes <= 0) {
            return;
        }
        List<Map.Entry<Reader, Long>> delays = new ArrayList<>();
        long largestBytes = 0;
        for (Reader reader : readers) {
            if (reader.heldBytes > 0) {
                largestBytes = Math.max(largestBytes, reader.heldBytes);
                delays.add(Map.entry(reader, reader.delayNanos));
            }
        }
        delays.sort(Map.Entry.<Reader, Long>comparingByValue().reversed());
        // Small responses on their way out, such as those to heartbeats, do not compete with a single large one.
        boolean isContended = wantedBytes > 0 || bytes.get() - largestBytes > SMALL_BYTES_MAX;
        for (Map.Entry<Reader, Long> delay : delays) {
            Reader reader = delay.getKey();
            if (isContended && excessBytes > 0 && delay.getValue() >= DELAY_NANOS_MIN) {
                excessBytes -= reader.heldBytes;
                reader.execute(reader::evictIfDelayed);
            } else {
                reader.execute(reader::measure);
            }
        }
        scheduleSweep(loop);
    }

    /** The responses of one connection. Confined to its event loop. */
    public final class Reader {

        private final Channel channel;
        private final Runnable onEviction;

        /** The memory of the buffers that are not yet sent whole. */
        private volatile long heldBytes;

        private volatile long delayNanos;

        /** The time up to which the reader has kept the minimum rate. */
        private long keptUpNanos;

        /** The backlog at the last measurement, and what has been written since. */
        private long expectedBytes;

        /** Until the backlog has stalled once, progress may only be the kernel filling its buffers. */
        private boolean hasFilledBuffers;

        private @Nullable Waiting awaited;

        /** The room that is reserved for the result whose turn has come. */
        private int reservedBytes;

        private Reader(Channel channel, Runnable onEviction) {
            this.channel = channel;
            this.onEviction = onEviction;
        }

        /** Writes a message without flushing, and counts its content until it is sent. */
        @SuppressWarnings("NonAtomicVolatileUpdate") // only the event loop writes the field
        public ChannelFuture write(Object message, ByteBuf content) {
            int size = content.capacity();
            if (heldBytes == 0) {
                keptUpNanos = ticker.getAsLong();
                delayNanos = 0;
                expectedBytes = 0;
                hasFilledBuffers = false;
            }
            heldBytes += size;
            expectedBytes += content.readableBytes();
            ByteBuf memory = shareable(content);
            if (memory != null) {
                content.retain(); // or the pool could reuse the object while it is still a key
            }
            boolean isFirst = memory == null || addSenders(memory, 1) == 1;
            if (isFirst && bytes.addAndGet(size) > watchBytesMax) {
                scheduleSweep(channel.eventLoop());
            }
            return channel.write(message).addListener(sent -> {
                heldBytes -= size;
                boolean isLast = memory == null || addSenders(memory, -1) == 0;
                if (memory != null) {
                    content.release();
                }
                if (isLast) {
                    release(size);
                }
            });
        }

        /** Returns the buffer behind a large view, unless this connection needs a copy of its own, as it does for TLS. */
        private @Nullable ByteBuf shareable(ByteBuf content) {
            if (content.capacity() <= SMALL_BYTES_MAX
                    || !content.isDirect()
                    || content.unwrap() == null
                    || channel.pipeline().get(SslHandler.class) != null) {
                return null;
            }
            ByteBuf memory = content;
            while (memory.unwrap() != null) {
                memory = memory.unwrap();
            }
            return memory.capacity() == content.capacity() ? memory : null;
        }

        /** Like {@link #admitsWatch(int)}. A buffer that another connection is sending takes no further room. */
        public boolean admitsWatch(ByteBuf content) {
            ByteBuf memory = shareable(content);
            return admitsWatch(memory != null && addSenders(memory, 0) > 0 ? 0 : content.capacity());
        }

        /** Returns false if the response to a read must be refused. */
        public boolean admitsRead(int size) {
            if (fits(size, bytesMax)) {
                return true;
            }
            refusedBytes.accumulateAndGet(size, Math::max);
            scheduleSweep(channel.eventLoop());
            return false;
        }

        /** Returns false if the result of a watch must {@linkplain #awaitRoom wait}. */
        public boolean admitsWatch(int size) {
            boolean isReserved = size <= reservedBytes;
            reservedBytes = 0;
            return isReserved || fits(size, watchBytesMax);
        }

        /**
         * Waits until the result of a watch fits. Does nothing if this connection already waits.
         *
         * @param send runs on the event loop unless the connection has closed; the first result of that size is then admitted
         */
        public void awaitRoom(int size, Runnable send) {
            if (awaited != null || !channel.isActive()) {
                return;
            }
            Waiting own = new Waiting(this, size, arrivals.incrementAndGet(), send);
            awaited = own;
            synchronized (waiting) {
                waiting.add(own);
                waitingBytes.addAndGet(size);
            }
            resumeWaiting(); // another loop may have made room meanwhile
            scheduleSweep(channel.eventLoop());
        }

        private void resume(Waiting own) {
            awaited = null;
            reservedBytes = own.bytes();
            try {
                if (channel.isActive()) {
                    own.send().run();
                }
            } finally {
                reservedBytes = 0;
                release(own.bytes());
            }
        }

        private void measure() {
            long backlogBytes = backlogBytes(channel);
            long nowNanos = ticker.getAsLong();
            long readBytes = Math.max(0, expectedBytes - backlogBytes);
            expectedBytes = backlogBytes;
            long leadNanos = hasFilledBuffers ? LEAD_NANOS_MAX : 0;
            hasFilledBuffers |= readBytes == 0;
            keptUpNanos += Math.min(nowNanos + leadNanos - keptUpNanos, readBytes * NANOS_PER_BYTE_MAX);
            delayNanos = backlogBytes == 0 ? 0 : nowNanos - keptUpNanos;
        }

        private void evictIfDelayed() {
            measure();
            if (delayNanos >= DELAY_NANOS_MIN && channel.isActive()) {
                channel.config().setOption(ChannelOption.SO_LINGER, 0); // a reset also frees the kernel's buffers
                onEviction.run();
                // This bypasses TLS, which would wait to send its last record.
                channel.pipeline().firstContext().close();
            }
        }

        private void execute(Runnable task) {
            try {
                channel.eventLoop().execute(task);
            } catch (RejectedExecutionException stopped) {
                // The event loops have stopped, which closed the connection.
            }
        }
    }
}
