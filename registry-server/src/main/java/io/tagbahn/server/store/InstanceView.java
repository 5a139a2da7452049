// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.Availability;
import io.tagbahn.model.ImportMetadata;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Locality;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.protocol.RecordFingerprint;
import java.lang.ref.SoftReference;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An instance as lookups return it, with a cache for its encoded form. The object is reused until the instance changes.
 */
public final class InstanceView {

    /** Upper bound on the field headers, lengths, address and numbers of an instance, in any Thrift protocol. */
    private static final int FIXED_BYTES = 160;

    private static final int ENTRY_BYTES = 12;
    private static final int CHECK_BYTES = 64;

    /** The collector may free the encoded form of a larger instance, so that the form does not count as stored. */
    static final int KEPT_FORM_BYTES_MAX = 1_024;

    private final Instance instance;
    private final int encodedBytesMax;
    private final boolean unconfirmed;
    private final long fingerprint;

    /** The number of the store's write that made this view. */
    private final long write;

    /** The store's view that this one was derived from, or else this view. */
    private final InstanceView source;

    private volatile boolean replaced;
    private volatile @Nullable Object form;
    private volatile @Nullable InstanceView plain;

    /** Creates a view whose fingerprint is unknown. */
    public InstanceView(Instance instance) {
        this(instance, RecordFingerprint.UNKNOWN.hash());
    }

    /** Creates a view that is not from this node's store. */
    public InstanceView(Instance instance, long fingerprint) {
        this(instance, fingerprint, Long.MAX_VALUE, null);
    }

    InstanceView(Instance instance, long fingerprint, long write, @Nullable InstanceView source) {
        this.fingerprint = fingerprint;
        this.write = write;
        this.source = source == null ? this : source;
        this.instance = instance;
        this.encodedBytesMax = encodedBytesMax(instance);
        this.unconfirmed = ImportMetadata.isUnconfirmed(instance);
    }

    public Availability availability() {
        return Availability.of(instance);
    }

    /** See {@link ImportMetadata#isUnconfirmed}. */
    public boolean isUnconfirmed() {
        return unconfirmed;
    }

    /** Returns true if any of the instances is an unconfirmed copy. */
    public static boolean anyUnconfirmed(List<InstanceView> peers) {
        for (InstanceView peer : peers) {
            if (peer.unconfirmed) {
                return true;
            }
        }
        return false;
    }

    public Instance instance() {
        return instance;
    }

    /** Returns the {@linkplain RecordFingerprint#hash hash} of the fingerprint of the record that this view belongs to. */
    public long fingerprint() {
        return fingerprint;
    }

    /** Returns true if both views are known to belong to records with the same service name and tags. */
    public boolean hasSameEntries(InstanceView other) {
        return hasFingerprint() && fingerprint == other.fingerprint;
    }

    public boolean hasFingerprint() {
        return fingerprint != RecordFingerprint.UNKNOWN.hash();
    }

    /**
     * Returns true if this node's store has listed this view under all its entries, and nowhere else, ever since a point in
     * time.
     *
     * @param writes the {@link RegistrationStore#completedWrites} at that time
     */
    public boolean isUnchangedSince(long writes) {
        return isWrittenBy(writes) && !source.replaced;
    }

    boolean isWrittenBy(long writes) {
        return write <= writes;
    }

    void markReplaced() {
        replaced = true;
    }

    /** Returns a view of the same record that shows other fields. */
    public InstanceView showing(Instance shown) {
        return new InstanceView(shown, fingerprint, write, source);
    }

    /** Returns the view for responses, whose id is not a store key. In the default namespace, that is this view. */
    public InstanceView plain() {
        if (!StoreKeys.isQualified(instance.id().value())) {
            return this;
        }
        InstanceView view = plain;
        if (view == null) {
            view = showing(StoreKeys.plain(instance));
            plain = view;
        }
        return view;
    }

    /** Returns an upper bound on the instance's size in a response, in bytes. */
    public int encodedBytesMax() {
        return encodedBytesMax;
    }

    /**
     * Returns the instance's encoded form, computing and caching it on first use. All threads share the result, so it
     * must not be modified. Only one form is cached; a request for another type replaces it.
     */
    public <T> T form(Class<T> type, Function<? super Instance, ? extends T> encoder) {
        Object kept = form;
        Object cached = kept instanceof SoftReference<?> soft ? soft.get() : kept;
        if (type.isInstance(cached)) {
            return type.cast(cached);
        }
        T encoded = encoder.apply(instance);
        form = encodedBytesMax > KEPT_FORM_BYTES_MAX ? new SoftReference<>(encoded) : encoded;
        return encoded;
    }

    /** Returns an upper bound on an instance's size in a message, in bytes. */
    public static int encodedBytesMax(Instance instance) {
        int bytes = FIXED_BYTES
                + Utf8.length(instance.id().value())
                + Utf8.length(instance.serviceName().value())
                + instance.host().toString().length()
                + (instance.namespace().isDefault()
                        ? 0
                        : ENTRY_BYTES + instance.namespace().name().length());
        Locality locality = instance.locality();
        bytes += length(locality.node()) + length(locality.zone()) + length(locality.region());
        for (String port : instance.namedPorts().keySet()) {
            bytes += ENTRY_BYTES + Utf8.length(port);
        }
        for (Map.Entry<String, String> entry : instance.metadata().entrySet()) {
            bytes += ENTRY_BYTES + Utf8.length(entry.getKey()) + Utf8.length(entry.getValue());
        }
        // CHECK_BYTES covers the numbers and field headers of a check; its text form contains all its strings.
        return bytes
                + instance.check()
                        .map(check -> CHECK_BYTES + Utf8.length(check.text()))
                        .orElse(0);
    }

    private static int length(Optional<String> place) {
        return place.isPresent() ? Utf8.length(place.get()) : 0;
    }

    @Override
    public String toString() {
        return instance.toString();
    }
}
