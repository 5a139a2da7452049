// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.ServiceName;
import io.tagbahn.server.limits.HeapShare;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class FormerPostingsTest {

    @Test
    void longTagsBeyondTheShareOfTheHeapAreForgottenAndLookupsLearnOfIt() {
        List<String> ended = new ArrayList<>();
        FormerPostings former = new FormerPostings(ended::addAll);
        String path = "x".repeat(8_000);
        List<String> tags = LongStream.rangeClosed(0, HeapShare.FORMER_POSTINGS.bytesMax() / path.length())
                .mapToObj(i -> "<https://shop.example/" + i + path + ">")
                .toList();

        former.add(tags, new StoredInstance(Instance.of(new ServiceName("cards"), HostPort.parse("10.0.0.1:80"))), 1);

        assertThat(ended.size()).isBetween(1, tags.size() / 10);
        assertThat(former.hasEntry(tags.get(0))).isFalse();
        assertThat(former.hasEntry(tags.get(tags.size() - 1))).isTrue();
        assertThat(former.under(Namespace.DEFAULT, tags.subList(0, 1)).unlisted())
                .isPresent();
    }
}
