// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import io.tagbahn.model.HealthCheck;
import io.tagbahn.model.Host;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.server.listing.RegistrationView;
import io.tagbahn.server.protocol.CheckResult;
import io.tagbahn.server.protocol.CheckStatus;
import io.tagbahn.server.protocol.HealthVerdict;
import io.tagbahn.server.protocol.NamedCheck;
import io.tagbahn.server.protocol.NamedChecks;
import io.tagbahn.server.service.gateway.MirroredInstance;
import io.tagbahn.server.service.gateway.RegistryMirror;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** An instance as Consul's clients see it, through whichever API it registered. Immutable. */
final class ConsulInstance {

    /** Starts the reason of an override that was set as maintenance. Such an override ends with the registration. */
    static final String MAINTENANCE = "maintenance: ";

    private static final Pattern WEIGHTS = Pattern.compile("(\\d{1,5}),(\\d{1,5})");

    private final MirroredInstance mirrored;
    private final List<String> tags;
    private final CheckStatus status;
    private final NodeClaim nodeClaim;
    private final boolean isNodeNamedAfterAddress;
    private volatile @Nullable Instance forDns;

    /**
     * @param type Consul's name for the kind of check; empty if nothing is run
     * @param fields what the catalog was told about the check, which takes precedence
     */
    record Check(
            String id,
            String name,
            CheckStatus status,
            String notes,
            String output,
            String type,
            Map<String, Object> fields) {

        Check(String id, String name, CheckStatus status, String notes, String output, String type) {
            this(id, name, status, notes, output, type, Map.of());
        }
    }

    ConsulInstance(MirroredInstance mirrored) {
        this.mirrored = mirrored;
        RegistrationView view = mirrored.registration();
        this.tags = metadata(ConsulRegistration.TAGS)
                .map(text -> ConsulTags.restore(text, view))
                .orElse(view.tags());
        this.status = checks().stream().map(Check::status).reduce(CheckStatus.PASSING, CheckStatus::worse);
        this.nodeClaim = isConsuls()
                ? metadata(ConsulRegistration.NODE_CLAIM).map(NodeClaim::parse).orElse(NodeClaim.FULL)
                : NodeClaim.IMPLIED;
        this.isNodeNamedAfterAddress = isAt(ConsulNode.nameOf(nodeAddress()));
    }

    /** Returns this instance as a reader may see it. */
    Optional<ConsulInstance> visibleTo(RegistryMirror.Viewer viewer) {
        return viewer.limitedToken().isEmpty()
                ? Optional.of(this)
                : viewer.visible(mirrored, ConsulRegistration.PREFIX).map(ConsulInstance::new);
    }

    MirroredInstance mirrored() {
        return mirrored;
    }

    RegistrationView registration() {
        return mirrored.registration();
    }

    Instance instance() {
        return registration().instance();
    }

    List<String> concepts() {
        return mirrored.concepts();
    }

    private Optional<String> metadata(String key) {
        return Optional.ofNullable(instance().metadata().get(key));
    }

    /** Returns true if the instance registered through Consul's API. */
    boolean isConsuls() {
        return metadata(ConsulRegistration.ID).isPresent();
    }

    /** Returns true if a limited token registered the instance through Consul's API. */
    boolean isLimited() {
        return metadata(ConsulRegistration.NODE_CLAIM).isPresent();
    }

    /** Returns true if another token's instance on this node had the service id or one of the check ids first. */
    boolean repeatsIds() {
        return metadata(ConsulRegistration.REPEATS_IDS).isPresent();
    }

    /**
     * Returns true if a registration that replaces this instance inherits its checks and its override. Another service
     * inherits nothing that a limited token may have left for it.
     */
    boolean isPredecessorOf(Instance next) {
        return instance().serviceName().equals(next.serviceName()) || nodeClaim == NodeClaim.FULL;
    }

    String id() {
        return metadata(ConsulRegistration.ID).orElse(instance().id().value());
    }

    String service() {
        return instance().serviceName().value();
    }

    int port() {
        return metadata(ConsulRegistration.NO_PORT).isPresent() ? 0 : instance().port();
    }

    List<String> tags() {
        return tags;
    }

    boolean hasTag(String wanted) {
        return tags.stream().anyMatch(wanted::equalsIgnoreCase);
    }

    /** Returns the worst status of the checks. */
    CheckStatus status() {
        return status;
    }

    /** Returns true unless a check is critical. */
    boolean isAvailable() {
        return status != CheckStatus.CRITICAL;
    }

    SortedMap<String, String> meta() {
        SortedMap<String, String> meta = new TreeMap<>(instance().metadata());
        meta.keySet().removeIf(ConsulRegistration::isReserved);
        return meta;
    }

    /** Returns those of {@link KeptFields#SERVICE} that the registration set. */
    Map<String, Object> fields() {
        return KeptFields.SERVICE.restore(metadata(ConsulRegistration.FIELDS).orElse(""));
    }

    /** Returns those of {@link KeptFields#NODE} that the registration set. */
    Map<String, Object> nodeFields() {
        return KeptFields.NODE.restore(metadata(ConsulRegistration.NODE_FIELDS).orElse(""));
    }

    /** Returns the weight while the instance is passing, or while it has a warning. */
    int weight(CheckStatus when) {
        if (!registration().operatorWeight().isSet()) {
            return ownWeight(when);
        }
        int passing = scaled(registration().weight());
        return when == CheckStatus.PASSING ? passing : Math.min(passing, ownWeight(when));
    }

    private int ownWeight(CheckStatus when) {
        Optional<Matcher> given =
                metadata(ConsulRegistration.WEIGHTS).map(WEIGHTS::matcher).filter(Matcher::matches);
        if (given.isPresent()) {
            return Math.min(
                    Instance.WEIGHT_MAX, Integer.parseInt(given.get().group(when == CheckStatus.PASSING ? 1 : 2)));
        }
        return when == CheckStatus.PASSING ? scaled(instance().weight()) : 1;
    }

    /** Rounds up, so that only weight 0 becomes 0. */
    private static int scaled(int weight) {
        return (weight + ConsulRegistration.WEIGHT_SCALE - 1) / ConsulRegistration.WEIGHT_SCALE;
    }

    String nodeName() {
        return instance()
                .locality()
                .node()
                .orElseGet(() -> ConsulNode.at(instance().host()).name());
    }

    boolean isAt(String node) {
        return nodeName().equalsIgnoreCase(node);
    }

    boolean isNodeNamedAfterAddress() {
        return isNodeNamedAfterAddress;
    }

    NodeClaim nodeClaim() {
        return nodeClaim;
    }

    /** Returns the node as this instance describes it. */
    ConsulNode node() {
        return new ConsulNode(
                nodeName(),
                nodeHost(),
                nodeMeta(),
                metadata(ConsulRegistration.NODE_FIELDS).orElse(""));
    }

    /** Metadata that another API stored may be malformed. */
    private Host nodeHost() {
        try {
            return Host.parse(nodeAddress());
        } catch (InvalidArgument e) {
            return instance().host();
        }
    }

    String nodeAddress() {
        return metadata(ConsulRegistration.NODE_ADDRESS)
                .orElse(instance().host().toString());
    }

    SortedMap<String, String> nodeMeta() {
        SortedMap<String, String> meta = new TreeMap<>();
        if (!fields().containsKey("Locality")) {
            instance().locality().zone().ifPresent(zone -> meta.put("zone", zone));
            instance().locality().region().ifPresent(region -> meta.put("region", region));
        }
        instance().metadata().forEach((key, value) -> {
            if (key.startsWith(ConsulRegistration.NODE_META)) {
                meta.put(key.substring(ConsulRegistration.NODE_META.length()), value);
            }
        });
        return meta;
    }

    /** Returns the address with the weight that applies now. */
    Instance forDns() {
        Instance known = forDns;
        if (known == null) {
            known = Instance.of(instance().serviceName(), instance().address()).withWeight(weight(status));
            forDns = known;
        }
        return known;
    }

    /** Returns the instance's checks, and one for each other reason that keeps it out of service. */
    List<Check> checks() {
        RegistrationView view = registration();
        List<Check> checks = new ArrayList<>();
        view.operatorStatus().ifPresent(overridden -> {
            String reason = view.operatorReason().orElse("An operator set the status " + overridden);
            String notes = reason.startsWith(MAINTENANCE) ? reason.substring(MAINTENANCE.length()) : reason;
            checks.add(new Check(
                    "_service_maintenance:" + id(),
                    "Service Maintenance Mode",
                    CheckStatus.CRITICAL,
                    notes,
                    "",
                    "maintenance"));
        });
        for (NamedCheck check : NamedChecks.of(instance()).all()) {
            CheckResult result = NamedChecks.result(check, view.health());
            String output = result.output().equals(HealthVerdict.NOT_CHECKED_YET) ? "" : result.output();
            checks.add(new Check(
                    check.id(),
                    check.name(),
                    result.status(),
                    check.notes(),
                    cut(output, check),
                    type(check.kind()),
                    KeptFields.CATALOG_CHECK.restore(check.details())));
        }
        instance()
                .check()
                .ifPresent(check -> checks.add(new Check(
                        "service:" + id(),
                        "Service '" + service() + "' check",
                        view.health().failing() ? CheckStatus.CRITICAL : CheckStatus.PASSING,
                        "",
                        view.failing().orElse(""),
                        type(check))));
        if (instance().status() != InstanceStatus.UP) {
            checks.add(registrationCheck(CheckStatus.CRITICAL));
        }
        if (view.weight() == 0) {
            // Most of Consul's clients ignore weights, and some still call an instance that has a warning.
            checks.add(new Check(
                    "_weight:" + id(),
                    "Weight",
                    CheckStatus.CRITICAL,
                    view.operatorWeight().reason(),
                    "The weight is 0, so the instance takes no calls",
                    ""));
        }
        return checks;
    }

    /** Applies {@code OutputMaxSize}, which counts bytes. */
    private static String cut(String output, NamedCheck check) {
        if (!(KeptFields.AGENT_CHECK.restore(check.details()).get("OutputMaxSize") instanceof Integer bytesMax)
                || bytesMax < 0
                || bytesMax >= 3 * output.length()) {
            return output;
        }
        CharBuffer text = CharBuffer.wrap(output);
        StandardCharsets.UTF_8.newEncoder().encode(text, ByteBuffer.allocate(bytesMax), true);
        return output.substring(0, text.position());
    }

    /** Like {@link #checks}, and never empty: Fabio and Traefik overlook an instance without a check. */
    List<Check> listedChecks() {
        List<Check> checks = checks();
        return checks.isEmpty() ? List.of(registrationCheck(CheckStatus.PASSING)) : checks;
    }

    private Check registrationCheck(CheckStatus of) {
        return new Check(
                "_registration:" + id(),
                "Registration",
                of,
                "",
                // Traefik does not decode the port of a check, so only this text tells it that the instance has moved.
                "Registered as " + instance().status() + " at " + instance().host() + ":" + port(),
                "");
    }

    private static String type(NamedCheck.Kind kind) {
        if (kind instanceof NamedCheck.Probed probed) {
            return type(probed.check());
        }
        return kind instanceof NamedCheck.Ttl ? "ttl" : "";
    }

    private static String type(HealthCheck check) {
        return check.probe().text().split("=", 2)[0];
    }
}
