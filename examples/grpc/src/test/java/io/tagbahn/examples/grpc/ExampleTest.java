// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.examples.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.junit.TagbahnExtension;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ExampleTest {

    @RegisterExtension
    final TagbahnExtension tagbahn = new TagbahnExtension();

    /** Any failed call ends the example. */
    @Test
    void theExampleRunsToItsEndAndLeavesNothingBehind() throws Exception {
        Example.main(new String[] {tagbahn.address()});

        assertThat(tagbahn.client().allNames().names()).isEmpty();
    }
}
