// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

@SuppressWarnings("FutureReturnValueIgnored") // closing a channel cannot fail
class OpenConnectionsTest {

    private static final int BURST = 100;

    @Test
    void connectionsThatArrivedDuringALongRoundAreAcceptedInTheNextOne() throws IOException {
        assertThat(Set.copyOf(roundsOfAccepting(1_000))).hasSize(1);
    }

    @Test
    void connectionsBeyondTheLimitEvictOthersInsteadOfBeingRefused() throws IOException {
        assertThat(roundsOfAccepting(20)).doesNotContain(-1L);
    }

    /** Returns the loop's round in which each connection of a burst was accepted, or -1 if it was refused. */
    private static List<Long> roundsOfAccepting(int openMax) throws IOException {
        List<Long> rounds = new CopyOnWriteArrayList<>();
        List<Socket> sockets = new ArrayList<>();
        try (EventLoops loops = EventLoops.start("accept-test", 1, System::nanoTime)) {
            LoopTimes times = loops.times(loops.group().next());
            OpenConnections<Channel> connections =
                    new OpenConnections<>(new AtomicInteger(), openMax, System::nanoTime, new Recorder(times, rounds));
            Channel acceptor = connections
                    .bootstrap(loops)
                    .childHandler(new ChannelInitializer<Channel>() {
                        @Override
                        protected void initChannel(Channel channel) {
                            connections.evictable(channel, channel::close);
                        }
                    })
                    .bind(InetAddress.getLoopbackAddress(), 0)
                    .syncUninterruptibly()
                    .channel();
            CompletableFuture<Void> blocked = new CompletableFuture<>();
            CompletableFuture<Void> connected = new CompletableFuture<>();
            loops.group().execute(() -> {
                blocked.complete(null);
                connected.join();
            });
            blocked.join();
            for (int i = 0; i < BURST; i++) {
                sockets.add(new Socket());
                sockets.get(i).connect(acceptor.localAddress());
            }
            connected.complete(null);
            await().until(() -> rounds.size() == BURST);
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
        return rounds;
    }

    private record Recorder(LoopTimes times, List<Long> rounds) implements OpenConnections.Server<Channel> {
        @Override
        public void accepted() {
            rounds.add(times.round());
        }

        @Override
        public void refused(Channel channel) {
            rounds.add(-1L);
        }

        @Override
        public void drain(Channel connection) {}

        @Override
        public void checkTime(Channel connection, long nowNanos) {}

        @Override
        public void failed(Throwable cause) {}
    }
}
