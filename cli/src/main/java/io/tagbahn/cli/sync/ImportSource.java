// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.sync;

import io.tagbahn.cli.console.UsageError;
import io.tagbahn.importer.Entry;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.InvalidServiceName;
import io.tagbahn.server.edge.consul.ConsulMaintenance;
import io.tagbahn.server.edge.consul.ConsulRegistration;
import io.tagbahn.server.edge.eureka.EurekaRegistration;
import io.tagbahn.server.edge.http.LenientJson;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * One reading of a Consul or Eureka registry. Its instances are mapped as those APIs map them, so a
 * service that later registers here gets the id of its copy.
 */
final class ImportSource {

    static final int ENTRIES_MAX = 100_000;

    /** The service under which Consul lists its own servers. */
    private static final String CONSUL_SERVERS = "consul";

    private final SortedMap<InstanceId, Entry> instances = new TreeMap<>();
    private final List<String> skipped = new ArrayList<>();

    private final Map<InstanceId, InstanceStatus> unreadable = new TreeMap<>();

    private boolean filtered;
    private boolean mayBeFiltered;

    private ImportSource() {}

    /** Reads all instances, whatever their health. Fails as a whole if any request fails. */
    static ImportSource read(SourceClient client) {
        ImportSource source = new ImportSource();
        try {
            if (client.kind() == ImportCommand.Product.CONSUL) {
                source.readConsul(client);
            } else {
                source.readEureka(client);
            }
            source.unreadable.keySet().removeAll(source.instances.keySet());
        } catch (InvalidArgument e) {
            throw client.unexpected("sent an unexpected response (" + e.getMessage() + ")");
        }
        return source;
    }

    Map<InstanceId, Entry> instances() {
        return instances;
    }

    /** Returns true if Consul's ACLs have hidden some services or instances. */
    boolean isFiltered() {
        return filtered;
    }

    /** Returns true if Consul's ACLs may have hidden services without saying so, as they do from a caller without a token. */
    boolean mayBeFiltered() {
        return mayBeFiltered;
    }

    /** Returns the status of each instance that is listed, but could not be mapped. */
    Map<InstanceId, InstanceStatus> unreadable() {
        return unreadable;
    }

    /** Returns a description of each entry that could not be mapped. */
    List<String> skipped() {
        return skipped;
    }

    private void readConsul(SourceClient client) {
        Map<String, LenientJson> services = get(client, "/v1/catalog/services").fields();
        // Each value is a list of tags. Other JSON must not pass for a catalog.
        services.values().forEach(LenientJson::items);
        for (String service : services.keySet()) {
            if (service.equals(CONSUL_SERVERS)) {
                continue;
            }
            String segment = URLEncoder.encode(service, StandardCharsets.UTF_8).replace("+", "%20");
            for (LenientJson entry :
                    get(client, "/v1/health/service/" + segment).items()) {
                String id = entry.get("Service").get("ID").text();
                add(
                        service + " '" + id + "' on "
                                + entry.get("Node").get("Node").text(),
                        () -> ofConsul(entry),
                        () -> unreadable.put(
                                ConsulRegistration.idOfHealthEntry(entry), status(isHealthyInConsul(entry))));
            }
        }
    }

    private void readEureka(SourceClient client) {
        LenientJson applications = get(client, "/apps").get("applications");
        if (applications.isAbsent()) {
            throw new InvalidArgument(applications.path(), "missing");
        }
        for (LenientJson application : applications.get("application").items()) {
            for (LenientJson entry : application.get("instance").items()) {
                String id = entry.get("instanceId").text();
                add(
                        application.get("name").text() + " '" + id + "'",
                        () -> ofEureka(entry),
                        () -> unreadable.put(EurekaRegistration.idOf(entry), status(isHealthyInEureka(entry))));
            }
        }
    }

    private static Entry ofConsul(LenientJson entry) {
        ConsulRegistration mapped = ConsulRegistration.ofHealthEntry(entry);
        Optional<String> override = ConsulMaintenance.reason(entry);
        return ImportedOverrides.marked(
                Entry.of((override.isPresent() ? ConsulMaintenance.applyTo(mapped) : mapped).request()), override);
    }

    private static Entry ofEureka(LenientJson entry) {
        EurekaRegistration mapped = EurekaRegistration.of(entry);
        Optional<String> override = EurekaRegistration.overrideReason(entry);
        Instance instance = (override.isPresent() ? mapped.outOfService() : mapped).instance();
        return ImportedOverrides.marked(new Entry(instance, mapped.tags()), override);
    }

    private static boolean isHealthyInConsul(LenientJson entry) {
        return entry.get("Checks").items().stream()
                .noneMatch(check -> check.get("Status").text().equals("critical"));
    }

    private static boolean isHealthyInEureka(LenientJson entry) {
        return entry.get("status").isAbsent() || entry.get("status").text().equalsIgnoreCase("UP");
    }

    private static InstanceStatus status(boolean isHealthy) {
        return isHealthy ? InstanceStatus.UP : InstanceStatus.OUT_OF_SERVICE;
    }

    /** Fetches a document, and notes whether it is complete. */
    private LenientJson get(SourceClient client, String path) {
        SourceClient.Response response = client.get(path);
        filtered |= response.filtered();
        mayBeFiltered |= response.deniesByDefault() && !client.hasCredentials();
        return response.document();
    }

    /** @param keep notes the id and the status of an entry that cannot be mapped */
    private void add(String entry, Supplier<Entry> mapping, Runnable keep) {
        if (instances.size() + skipped.size() >= ENTRIES_MAX) {
            throw new UsageError("the source has more than " + ENTRIES_MAX + " instances");
        }
        try {
            Entry request = mapping.get();
            InstanceId id = request.instance().id();
            Entry first = instances.putIfAbsent(id, request);
            // Consul ignores case, so it lists the same instance under names that differ only in case.
            if (first != null && !first.equals(request)) {
                skipped.add(entry + ": another instance also gets the id " + id);
            }
        } catch (InvalidArgument | InvalidServiceName e) {
            skipped.add(entry + ": " + e.getMessage());
            try {
                keep.run();
            } catch (InvalidArgument unidentified) {
                // No copy can have an invalid id, and none may stay in service with an unknown health.
            }
        }
    }
}
