// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.cli.console.UsageError;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.ImportMetadata;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.LeaseGrant;
import io.tagbahn.model.ListedInstance;
import io.tagbahn.model.RegistryException;
import io.tagbahn.text.Durations;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The registration that {@code register} is about to replace, because it has the same id. */
record IdHolder(ListedInstance listed) {

    /** Returns empty if the id is free, if the token may not read its holder, or if the registry does not tell in time. */
    static Optional<IdHolder> find(RegistryClient client, InstanceId id, Duration timeout) {
        return CompletableFuture.supplyAsync(() -> find(client, id), IdHolder::runAsDaemon)
                .completeOnTimeout(Optional.empty(), timeout.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    private static Optional<IdHolder> find(RegistryClient client, InstanceId id) {
        try {
            return client.inventory().find(List.of(id)).stream().findFirst().map(IdHolder::new);
        } catch (RegistryException e) {
            return Optional.empty(); // The registration itself reports the errors that matter.
        }
    }

    private static void runAsDaemon(Runnable task) {
        Thread thread = new Thread(task, "id-lookup");
        thread.setDaemon(true);
        thread.start();
    }

    /** Refuses an unrelated successor. One that keeps the name has moved, and one that keeps the address was renamed. An import yields to any. */
    void checkSameService(Instance successor) {
        Instance holder = listed.instance();
        if (!holder.serviceName().equals(successor.serviceName())
                && !holder.address().equals(successor.address())
                && !ImportMetadata.isCopy(holder)) {
            throw refusal("belongs to the service " + holder.serviceName().value() + " at " + holder.address()
                    + ", whose callers would lose that instance; use another --id");
        }
    }

    /**
     * Returns a warning unless the command only repeats itself, as a scheduled job does. A registration that is younger than
     * its lease may not have sent a heartbeat yet. It counts as a service's own if it differs from its successor.
     */
    Optional<String> warning(Instance successor, LeaseGrant grant) {
        boolean wasRenewed = wasRenewed(grant.generation());
        if (lease().isZero() || (!wasRenewed && isSame(successor, grant.lease()))) {
            return Optional.empty();
        }
        return Optional.of(
                "superseded the lease of " + successor.id() + ", which a running service "
                        + (wasRenewed ? "was" : "may have been")
                        + " renewing. That service has lost its tags and metadata, and may disappear in "
                        + Durations.format(grant.lease())
                        + " unless you restart it. To change a running instance, use 'tagbahn set-weight' or 'tagbahn set-status'");
    }

    /** Zero for a persistent registration. */
    private Duration lease() {
        return listed.lease().orElse(Duration.ZERO);
    }

    /** Generations are times in milliseconds, so a registration that is older than its lease has been renewed. */
    private boolean wasRenewed(long nowMillis) {
        return !lease().isZero() && nowMillis - listed.generation() > lease().toMillis();
    }

    private boolean isSame(Instance successor, Duration lease) {
        Instance registered = listed.instance()
                .withWeight(listed.ownWeight())
                .withStatus(successor.status())
                .withNamespace(successor.namespace());
        return lease().equals(lease) && registered.equals(successor);
    }

    private UsageError refusal(String harm) {
        return new UsageError("the id " + listed.instance().id() + " " + harm
                + ". To replace the instance anyway, first remove it with 'tagbahn deregister'");
    }
}
