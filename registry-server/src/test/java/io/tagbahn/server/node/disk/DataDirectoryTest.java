// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DataDirectoryTest {

    @ParameterizedTest
    @ValueSource(strings = {Manifest.NAME, DataDirectory.NODE_ID})
    void damageThatKeepsTheSizeAndTheTimeIsRepairedOnClose(String name, @TempDir Path data) throws IOException {
        Path file = data.resolve(name);
        byte[] intact;
        try (DataDirectory directory = DataDirectory.open(data)) {
            directory.nodeId(Optional.of("n1"), new SplittableRandom(1));
            intact = Files.readAllBytes(file);
            FileTime modified = Files.getLastModifiedTime(file);
            Files.write(file, new byte[intact.length]);
            Files.setLastModifiedTime(file, modified);
        }
        assertThat(file).hasBinaryContent(intact);
    }
}
