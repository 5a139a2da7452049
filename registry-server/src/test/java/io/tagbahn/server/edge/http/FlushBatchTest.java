// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FlushBatchTest {

    /** Provides an event loop whose tasks run on request. */
    private final EmbeddedChannel loop = new EmbeddedChannel();

    private final FlushBatch batch = new FlushBatch(loop.eventLoop());

    @SuppressWarnings("FutureReturnValueIgnored") // the tests look at what was sent
    private EmbeddedChannel respond() {
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.write("response");
        batch.add(channel);
        return channel;
    }

    @Test
    void singleResponseIsSentWhenTheLoopHasFinishedReading() {
        for (int turn = 0; turn < 2; turn++) {
            EmbeddedChannel channel = respond();
            assertThat(channel.outboundMessages()).isEmpty();

            loop.runPendingTasks();

            assertThat(channel.outboundMessages()).containsExactly("response");
        }
    }

    @Test
    void fullBatchIsSentAtOnceAndTheRestFollows() {
        List<EmbeddedChannel> full =
                Stream.generate(this::respond).limit(FlushBatch.CONNECTIONS_MAX).toList();
        EmbeddedChannel next = respond();

        assertThat(full)
                .allSatisfy(channel -> assertThat(channel.outboundMessages()).hasSize(1));
        assertThat(next.outboundMessages()).isEmpty();
        loop.runPendingTasks();
        assertThat(next.outboundMessages()).hasSize(1);
    }
}
