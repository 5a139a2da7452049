// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class StreamSchedulerTest {

    private static final int PIECES = 10_000;

    private final MultiThreadIoEventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final EventLoop loop = group.next();
    private final List<Throwable> failures = Collections.synchronizedList(new ArrayList<>());
    /** A frozen clock, so a turn ends by its piece count and not by time. */
    private final StreamScheduler turns = new StreamScheduler(loop, () -> 1, failures::add);

    @AfterEach
    void stop() {
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    private static <T> T got(CompletableFuture<T> future) {
        return future.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
    }

    @Test
    void socketReadsRunBeforeAllStreamsHaveHadTheirTurn() throws IOException {
        AtomicInteger done = new AtomicInteger();
        CompletableFuture<Integer> doneWhenRead = new CompletableFuture<>();
        CompletableFuture<Channel> accepted = new CompletableFuture<>();
        Channel server = new ServerBootstrap()
                .group(group)
                .channel(NioServerSocketChannel.class)
                .childHandler(new ChannelInboundHandlerAdapter() {
                    @Override
                    public void channelActive(ChannelHandlerContext context) {
                        accepted.complete(context.channel());
                    }

                    @Override
                    public void channelRead(ChannelHandlerContext context, Object message) {
                        ReferenceCountUtil.release(message);
                        doneWhenRead.complete(done.get());
                    }
                })
                .bind(InetAddress.getLoopbackAddress(), 0)
                .syncUninterruptibly()
                .channel();
        try (Socket socket = new Socket()) {
            socket.connect(server.localAddress());
            got(accepted);
            CountDownLatch sent = new CountDownLatch(1);
            turns.add(() -> await(sent));
            for (int i = 0; i < PIECES; i++) {
                turns.add(done::incrementAndGet);
            }
            socket.getOutputStream().write(1);
            sent.countDown();
            assertThat(got(doneWhenRead)).isLessThan(2 * StreamScheduler.TASKS_MAX);
        }
        CompletableFuture<Boolean> last = new CompletableFuture<>();
        turns.add(() -> last.complete(true));
        got(last);
        assertThat(done).hasValue(PIECES);
    }

    private static void await(CountDownLatch latch) {
        try {
            assertThat(latch.await(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void failingTaskIsReportedAndStopsNoOther() {
        RuntimeException failure = new IllegalStateException("meant");
        List<Integer> order = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            int number = i;
            turns.add(() -> {
                if (number == 100) {
                    throw failure;
                }
                order.add(number);
            });
        }
        CompletableFuture<Boolean> last = new CompletableFuture<>();
        turns.add(() -> last.complete(true));
        got(last);
        assertThat(failures).containsExactly(failure);
        assertThat(order).hasSize(199).isSorted();
    }

    @Test
    void nothingIsKeptOnceTheLoopHasStopped() {
        stop();
        AtomicInteger done = new AtomicInteger();
        turns.add(done::incrementAndGet);
        turns.add(done::incrementAndGet);
        assertThat(done).hasValue(0);
        assertThat(turns.waiting()).isZero();
        assertThat(failures).isEmpty();
    }

    @Test
    void aFewStreamsAreNotAllServedInOneTurn() {
        AtomicInteger done = new AtomicInteger();
        CompletableFuture<Integer> inFirstTurn = new CompletableFuture<>();
        loop.execute(() -> {
            for (int i = 0; i < 50; i++) {
                turns.add(done::incrementAndGet);
            }
            loop.execute(() -> inFirstTurn.complete(done.get()));
        });
        assertThat(got(inFirstTurn)).isBetween(1, 10);
    }
}
