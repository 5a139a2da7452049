// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.cli.console.ExitCode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TChannelOptionsTest {

    @ParameterizedTest
    @CsvSource({
        "--tchannel=0.0.0.0:0, --tchannel-allow: is required",
        "--tchannel=127.0.0.1, --tchannel: '127.0.0.1'",
        "--tchannel=127.0.0.1:0 --tchannel-allow=127.0.0.0/33, --tchannel-allow: prefix length",
        "--tchannel=127.0.0.1:0 --tchannel-lease=1ms, --tchannel-lease: must be between",
        "--tchannel-any-address, need --tchannel"
    })
    void badOptionsAreRefusedBeforeAnythingIsOpened(String options, String message) {
        Outcome outcome = new TestingRun().run(("route " + options).split(" "));

        assertThat(outcome.err()).contains(message);
        assertThat(outcome.exitCode()).isEqualTo(ExitCode.USAGE);
    }
}
