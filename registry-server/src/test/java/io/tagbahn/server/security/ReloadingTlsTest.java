// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.net.TlsIdentity;
import io.tagbahn.testsupport.IssuedCertificate;
import io.tagbahn.testsupport.IssuedCertificate.Usage;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ReloadingTlsTest {

    private final Instant start = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    private Instant now = start;
    private IssuedCertificate root;
    private Path file;

    @BeforeEach
    void createAuthority(@TempDir Path folder) throws Exception {
        root = IssuedCertificate.authority("root");
        file = folder.resolve("node.pem");
    }

    private Instant day(int days) {
        return start.plus(Duration.ofDays(days));
    }

    private void install(IssuedCertificate issuer, int fromDay, int untilDay) throws Exception {
        issuer.issue("node", Usage.SERVER, day(fromDay), day(untilDay)).write(file);
    }

    private IssuedCertificate intermediate(int fromDay, int untilDay) throws Exception {
        return root.issue("intermediate", Usage.AUTHORITY, day(fromDay), day(untilDay));
    }

    private ReloadingTls open() throws BadKeys {
        return ReloadingTls.open(new TlsFiles(file, file, Optional.empty()), Optional.empty(), () -> now);
    }

    @Test
    void renewalIsLoadedOnceItsWholeChainIsValid() throws Exception {
        install(root, -1, 30);
        ReloadingTls tls = open();

        install(intermediate(2, 200), 1, 90);
        for (int today = 0; today <= 2; today++) {
            now = day(today);
            tls.refresh();
            assertThat(tls.expiresAt()).as("on day %d", today).isEqualTo(day(today < 2 ? 30 : 90));
        }
    }

    @Test
    void chainExpiresWithItsIntermediate() throws Exception {
        install(intermediate(-1, 3), -1, 60);

        assertThat(open().expiresAt()).isEqualTo(day(3));
    }

    @Test
    void expiredIssuerDoesNotReplaceAValidChain() throws Exception {
        install(root, -1, 30);
        ReloadingTls tls = open();

        install(intermediate(-9, -2), -1, 90);
        tls.refresh();

        assertThat(tls.expiresAt()).isEqualTo(day(30));
    }

    @Test
    void chainThatAlreadyHasAnExpiredIssuerIsStillRenewed() throws Exception {
        install(intermediate(-9, -3), -1, 30);
        ReloadingTls tls = open();

        install(intermediate(-9, -2), -1, 90);
        tls.refresh();

        assertThat(tls.expiresAt()).isEqualTo(day(-2));
    }

    @Test
    void crossSignedChainIsValidAsLongAsItsBestPathInAnyOrder() throws Exception {
        IssuedCertificate next = IssuedCertificate.authority("next");
        IssuedCertificate issuer = intermediate(-9, 3);
        IssuedCertificate leaf = issuer.issue("node", Usage.SERVER, day(-1), day(90));
        List<IssuedCertificate> all = new ArrayList<>(List.of(
                leaf,
                issuer,
                next.crossSign(issuer, day(-1), day(50)),
                next.crossSign(issuer, day(-9), day(-2)),
                next.crossSign(root, day(-1), day(200)),
                root.crossSign(next, day(-1), day(200)),
                intermediate(-1, 300))); // has the issuer's name, but another key

        for (int turn = 0; turn < all.size(); turn++) {
            Collections.rotate(all, 1);
            leaf.write(file, all);
            assertThat(open().expiresAt()).isEqualTo(day(50));
        }
    }

    @Test
    void renewalMayEndInAnExpiredCrossCertificateOfItsRoot() throws Exception {
        install(root, -1, 30);
        ReloadingTls tls = open();
        IssuedCertificate issuer = intermediate(-1, 200);
        IssuedCertificate leaf = issuer.issue("node", Usage.SERVER, day(-1), day(90));
        IssuedCertificate expired = IssuedCertificate.authority("former").crossSign(root, day(-9), day(-2));

        leaf.write(file, List.of(leaf, issuer, expired));
        tls.reload();

        assertThat(tls.expiresAt()).isEqualTo(day(90));
    }

    @Test
    void shortLivedCertificateExpiresSoonOnlyAfterItsUsualRenewal() throws Exception {
        install(root, 0, 30);
        TlsIdentity identity = open().identity();

        assertThat(identity.expiresSoon(Duration.ofDays(14), day(21))).isFalse();
        assertThat(identity.expiresSoon(Duration.ofDays(14), day(23))).isTrue();
    }
}
