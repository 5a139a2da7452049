// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.server.health.probe.ProbeTargets;
import io.tagbahn.server.protocol.NamedChecks;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Resolves the ids of services and checks for one caller.
 *
 * <p>Callers choose these ids, and may share a node. So that none can take an id away from another, an id is unique only
 * among the instances within a token's limits. To a token that covers several of them, it means all.
 *
 * @param isOwn accepts the instances within the caller's limits
 */
record ConsulIds(ConsulIndex index, Predicate<ConsulInstance> isOwn) {

    /** Puts first the instance that a reader is shown if several on a node have the same id. */
    static final Comparator<ConsulInstance> HOLDER_FIRST =
            Comparator.comparing(ConsulInstance::repeatsIds).thenComparing(ConsulInstance::isLimited);

    /** Returns the caller's instances at a node that have an id. */
    List<ConsulInstance> at(String node, Topic id) {
        return index.in(id).stream()
                .filter(instance -> instance.isAt(node))
                .filter(isOwn)
                .sorted(HOLDER_FIRST)
                .toList();
    }

    /**
     * Returns the caller's instances with an id at its node, or else the only one elsewhere: the caller may be an
     * operator, or may have changed its address.
     *
     * @param elsewhere accepts the instances that may be found on another node by Consul's id alone
     */
    List<ConsulInstance> find(String node, Topic id, Predicate<ConsulInstance> elsewhere) {
        List<ConsulInstance> here = at(node, id);
        if (!here.isEmpty()) {
            return here;
        }
        List<ConsulInstance> anywhere =
                index.in(id).stream().filter(isOwn).limit(2).toList();
        if (anywhere.size() == 1 && elsewhere.test(anywhere.get(0))) {
            return anywhere;
        }
        return id.kind() == Topic.Kind.SERVICE_ID ? qualified(id.name()) : List.of();
    }

    /** Resolves an instance id, which may be another API's, or {@code ID@NODE}. */
    private List<ConsulInstance> qualified(String id) {
        int at = id.lastIndexOf('@');
        List<ConsulInstance> named =
                at < 0 ? List.of() : at(id.substring(at + 1), Topic.serviceId(id.substring(0, at)));
        try {
            return named.isEmpty()
                    ? index.get(new InstanceId(id)).filter(isOwn).stream().toList()
                    : named;
        } catch (InvalidArgument e) {
            return List.of();
        }
    }

    /**
     * Returns false if an instance outside the caller's limits may merely have taken one of the caller's check ids. The
     * caller must then learn that its check is unknown, because it does not register again after a denial.
     */
    boolean mayMean(String checkId, ConsulInstance holder) {
        return isOwn.test(holder)
                || !holder.isLimited()
                || checkId.toLowerCase(Locale.ROOT).contains(holder.service().toLowerCase(Locale.ROOT));
    }

    /**
     * A default id is the same on every host, so a host that lacks it must not act on another host's. Consul's is the
     * service's name, and Spring's adds the profiles and the port.
     */
    static boolean hasDefaultId(ConsulInstance instance) {
        String pattern = Pattern.quote(instance.service()) + "([-:][-:,a-z]*" + instance.port() + ")?";
        return Pattern.compile(pattern, Pattern.CASE_INSENSITIVE)
                .matcher(instance.id())
                .matches();
    }

    /** Returns the registrations of the same id, service, address and port that callers at other addresses have made. */
    Stream<ConsulInstance> copies(String id, Instance instance, String node) {
        return index.in(Topic.serviceId(id)).stream()
                .filter(other -> other.instance().address().equals(instance.address())
                        && other.instance().serviceName().equals(instance.serviceName())
                        && other.isNodeNamedAfterAddress()
                        && !other.isAt(node)
                        && !isPerHost(other))
                .filter(isOwn);
    }

    /** With a default id and a loopback address, the instances on different machines look the same. */
    private static boolean isPerHost(ConsulInstance instance) {
        return ProbeTargets.isLoopback(instance.instance().host())
                && !ProbeTargets.isLoopback(instance.node().address())
                && hasDefaultId(instance);
    }

    /**
     * Returns the instance id for a service id that is new at its node: the usual one, or else the first numbered one that
     * is free or that the registration may take over.
     */
    InstanceId allocate(ConsulRegistration registration) {
        InstanceId usual = registration.instance().id();
        InstanceId id = usual;
        for (int number = 2;
                index.get(id)
                        .filter(holder -> !mayTakeOver(registration, holder))
                        .isPresent();
                number++) {
            id = new InstanceId(usual.value() + "~" + number);
        }
        return id;
    }

    private boolean mayTakeOver(ConsulRegistration registration, ConsulInstance holder) {
        boolean isElsewhere = holder.isConsuls()
                && !(holder.isAt(registration.node().name()) && holder.id().equals(registration.serviceId()));
        // An override belongs to the instance id, so the registration would inherit it.
        boolean isOverridden = holder.registration().operatorStatus().isPresent()
                || holder.registration().operatorWeight().isSet();
        return !isElsewhere && isOwn.test(holder) && (!isOverridden || holder.isPredecessorOf(registration.instance()));
    }

    /** Returns true if an instance outside the caller's limits had this service id, or one of these check ids, first. */
    boolean areHeldByOthers(String node, String serviceId, NamedChecks checks) {
        return Stream.concat(
                        Stream.of(Topic.serviceId(serviceId)),
                        checks.all().stream().map(check -> Topic.checkId(check.id())))
                .flatMap(id -> index.in(id).stream())
                .anyMatch(other -> other.isAt(node) && !other.repeatsIds() && !isOwn.test(other));
    }
}
