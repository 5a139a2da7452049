// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.testsupport.LoggedWarnings;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AdvertisedPortTest {

    @Test
    void nodeWarnsIfItAdvertisesAPortOnWhichItDoesNotListen(@TempDir Path folder) {
        try (LoggedWarnings warnings = new LoggedWarnings("io.tagbahn.server");
                TestingNode first = TestingNode.start(folder.resolve("first"));
                TestingNode second =
                        TestingNode.start(folder.resolve("second"), Map.of("node.advertise", first.address()))) {
            assertThat(warnings.containing("node.advertise"))
                    .singleElement()
                    .asString()
                    .contains(second.address(), "cannot fail over");
        }
    }
}
