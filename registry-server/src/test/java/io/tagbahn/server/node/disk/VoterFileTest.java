// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.server.protocol.VoterSet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VoterFileTest {
    private static final VoterSet VOTERS = new VoterSet(12, List.of("node-1", "node.2"), Optional.of("node_3"));

    @TempDir
    private Path folder;

    private VoterSet reopen(Consumer<VoterFile> use) {
        try (DataDirectory directory = DataDirectory.open(folder);
                VoterFile file = new VoterFile(directory)) {
            use.accept(file);
            return file.load();
        }
    }

    private VoterSet load() {
        return reopen(file -> {});
    }

    @Test
    void votersAreReadWholeOrNotAtAll() throws IOException {
        Files.writeString(folder.resolve("peers"), "10.0.0.2:21301\n");
        reopen(file -> file.save(VOTERS));
        assertThat(load()).isEqualTo(VOTERS);
        byte[] whole = Files.readAllBytes(folder.resolve("voters"));

        for (int at = 0; at < whole.length; at++) {
            byte[] zeroed = whole.clone();
            zeroed[at] = 0;
            for (byte[] damaged : List.of(zeroed, Arrays.copyOf(whole, at))) {
                Files.write(folder.resolve("voters"), damaged);
                assertThatThrownBy(this::load).as("damage at byte " + at).hasMessageContaining("damaged");
            }
        }
    }

    @Test
    void olderOrMissingVotersAreRefused() throws IOException {
        Files.writeString(folder.resolve("peers"), "10.0.0.2:21301\n");
        Path voters = folder.resolve("voters");
        reopen(file -> file.save(new VoterSet(1, List.of("node-1"), Optional.empty())));
        byte[] older = Files.readAllBytes(voters);
        reopen(file -> file.save(VOTERS));

        Files.delete(voters);
        assertThatThrownBy(this::load).hasMessageContainingAll(voters + " is missing", "other nodes are running");
        Files.write(voters, older);
        assertThatThrownBy(this::load).hasMessageContainingAll(voters.toString(), "older copy", "move the file away");

        Files.delete(voters);
        assertThat(load()).isEqualTo(VoterSet.UNKNOWN);
    }

    @Test
    void nodeThatIsMovedToAnotherClusterLeavesItsVotersBehind() throws IOException {
        Path peers = Files.writeString(folder.resolve("peers"), "10.0.0.2:21301\n");
        reopen(file -> file.save(VOTERS));

        Files.delete(peers);

        assertThat(load()).isEqualTo(VoterSet.UNKNOWN);
        assertThat(folder.resolve("voters")).doesNotExist();
    }
}
