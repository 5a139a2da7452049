// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A command whose heap is smaller than a size limit still names that limit. */
@Tag("slow")
final class SmallHeapIT {

    @TempDir
    private Path folder;

    private void assertRefused(String reason, String... args) {
        try (TestingProcess process = TestingProcess.startJvm(folder, List.of("-Xmx32m"), args)) {
            int exitCode = process.exitCode();

            assertThat(process.err()).contains(reason);
            assertThat(exitCode).isEqualTo(2);
        }
    }

    @Test
    void aFileOverTheLimitIsRefusedByItsSize() throws IOException {
        try (RandomAccessFile sparse =
                new RandomAccessFile(folder.resolve("big.yaml").toFile(), "rw")) {
            sparse.setLength((128 << 20) + 1);
        }

        assertRefused("larger than the limit of 134217728 bytes", "apply", "-f", "big.yaml");
    }

    @Test
    void aTaxonomyIsRefusedAtItsOwnLimit() throws IOException {
        Files.writeString(folder.resolve("long.yaml"), "concepts:\n" + "# a comment\n".repeat(2 << 20));

        assertRefused("at most 8388608 characters", "ontology", "put", "long.yaml");
    }

    @Test
    void anEndlessStreamIsRefusedAtTheLimit() {
        assertRefused("larger than the limit of 134217728 bytes", "apply", "-f", "/dev/zero");
    }

    @Test
    void aSnapshotStopsExpandingAtTheLimit() throws IOException {
        byte[] mebibyte = new byte[1 << 20];
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(folder.resolve("big.zip")))) {
            zip.setLevel(Deflater.BEST_SPEED);
            for (int i = 0; i <= 1 << 10; i++) {
                zip.putNextEntry(new ZipEntry(i == 0 ? "manifest.json" : "ontologies/" + i));
                zip.write(mebibyte);
            }
        }

        assertRefused("a snapshot may hold at most 1073741824 bytes", "snapshot", "restore", "big.zip");
    }
}
