// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.cli.console.Environment;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.ErrorCause;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Unauthorized;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Lets a router or an importer start before the registry has its token or its namespace, as happens when one deployment
 * adds both. An expired or revoked token is waited for too, because its file may be replaced.
 */
public final class AccessWait {

    /** The pause after a refusal. */
    public static final Duration POLL = Duration.ofSeconds(1);

    private final RegistryClient client;
    private final Environment environment;
    private final boolean isTokenMalformed;
    private final Set<String> printed = new HashSet<>();
    private List<Namespace> missing = List.of();

    AccessWait(RegistryClient client, Environment environment, boolean isTokenMalformed) {
        this.client = client;
        this.environment = environment;
        this.isTokenMalformed = isTokenMalformed;
    }

    /** Returns true if the registry has refused the command for a reason that it waits for. */
    public boolean hasBegun() {
        return !printed.isEmpty();
    }

    /**
     * Asks the registry. Returns false if it is down, refuses the token, or still lacks all the missing namespaces.
     *
     * @throws RegistryException if the token may not be sent, because waiting cannot change that
     */
    public boolean isOver() {
        try {
            client.members();
        } catch (RegistryException e) {
            if (e.isDueTo(ErrorCause.UNENCRYPTED_TOKEN)) {
                throw e;
            }
            if (RegistryWait.isDown(e) || (e instanceof Unauthorized denial && awaitsToken(denial))) {
                return false;
            }
            // The command reports any other error when it meets it.
        }
        return missing.isEmpty() || !missing.stream().allMatch(this::isMissing);
    }

    /** Returns true, and says so once, if the registry may yet accept the token. */
    public boolean awaitsToken(Unauthorized denial) {
        if (isTokenMalformed || denial.reason() != Unauthorized.Reason.BAD_TOKEN) {
            return false;
        }
        printOnce("waiting for the registry to accept the token (" + denial.getMessage()
                + "). The nodes may not have a new token yet, as during 'helm upgrade'. Otherwise, replace the token");
        return true;
    }

    /** Returns true, and says so once, if the token may register in one of these namespaces, which does not exist yet. */
    public boolean awaitsNamespace(Unauthorized denial, List<Namespace> targets) {
        missing = targets.stream().filter(this::isMissing).toList();
        if (missing.isEmpty()) {
            return false;
        }
        printOnce("waiting for a namespace: " + denial.getMessage());
        return true;
    }

    private boolean isMissing(Namespace namespace) {
        try (RegistryClient view = client.inNamespace(namespace)) {
            view.heartbeat(List.of());
            return false;
        } catch (RegistryException e) {
            return e instanceof NotFound;
        }
    }

    private void printOnce(String message) {
        if (printed.add(message)) {
            environment.printStatus(message);
        }
    }
}
