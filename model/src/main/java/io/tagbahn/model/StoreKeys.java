// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import io.tagbahn.annotation.Internal;
import java.util.List;
import java.util.Optional;

/**
 * The keys under which nodes store the instance ids and entries of all namespaces. Applications have no use for this class.
 *
 * <p>In the default namespace a key is the text itself, so its bytes on the ring, in replica hashes and on disk are those of
 * a cluster without namespaces. Any other key is {@code U+0001 namespace U+0001 text}. No id, name or tag may contain a
 * control character, so none can be spelled like such a key, and a node that does not know namespaces rejects the key
 * instead of serving it. The keys of one namespace are adjacent in sort order, and those of the default namespace come last.
 *
 * @hidden
 */
@Internal
public final class StoreKeys {

    /** Sorts after the keys of all other namespaces, and before those of the default namespace. */
    private static final String BEFORE_DEFAULT = "\u0002";

    private static final char MARK = '\u0001';

    private StoreKeys() {}

    /** @throws InvalidArgument if the text is already a key of some namespace, which a request must never contain */
    public static String key(Namespace namespace, String text) {
        return key(namespace, "tag", text);
    }

    /** Returns what the keys of the texts with a prefix start with. */
    public static String prefix(Namespace namespace, String prefix) {
        return key(namespace, "prefix", prefix);
    }

    /**
     * Returns the key after which a sorted listing continues. Together with {@link #prefix}, it confines the listing to the
     * namespace.
     */
    public static Optional<String> after(Namespace namespace, Optional<String> last) {
        Optional<String> key = last.map(text -> key(namespace, "cursor", text));
        return namespace.isDefault()
                        && key.filter(text -> text.compareTo(BEFORE_DEFAULT) > 0)
                                .isEmpty()
                ? Optional.of(BEFORE_DEFAULT)
                : key;
    }

    /** Returns the keys of several entries. */
    public static List<String> keys(Namespace namespace, List<String> texts) {
        if (namespace.isDefault()) {
            texts.forEach(text -> key(namespace, text));
            return texts;
        }
        return texts.stream().map(text -> key(namespace, text)).toList();
    }

    /** @throws InvalidArgument if the id is already a key of some namespace, which a request must never contain */
    public static InstanceId key(Namespace namespace, InstanceId id) {
        String key = key(namespace, "id", id.value());
        return namespace.isDefault() ? id : new InstanceId(key);
    }

    private static String key(Namespace namespace, String field, String text) {
        if (isQualified(text)) {
            throw new InvalidArgument(field, "contains the control character U+0001 at offset 0");
        }
        return namespace.isDefault() ? text : MARK + namespace.name() + MARK + text;
    }

    /**
     * Returns an instance as nodes store it: its id is a key, which also holds the namespace.
     *
     * @throws InvalidArgument if the instance names another namespace
     */
    public static Instance stored(Namespace namespace, Instance instance) {
        if (!instance.namespace().isDefault() && !instance.namespace().equals(namespace)) {
            throw new InvalidArgument(
                    "instance.namespace",
                    "is '" + instance.namespace() + "', but the request is for the namespace '" + namespace + "'");
        }
        InstanceId key = key(namespace, instance.id());
        return namespace.isDefault() ? instance : instance.withId(key).withNamespace(Namespace.DEFAULT);
    }

    /** Returns a stored instance as its users know it: with the plain id and its namespace. */
    public static Instance plain(Instance stored) {
        String key = stored.id().value();
        return isQualified(key) ? stored.withId(plain(stored.id())).withNamespace(namespace(key)) : stored;
    }

    /** Returns the id that a key stands for. */
    public static InstanceId plain(InstanceId key) {
        return isQualified(key.value()) ? new InstanceId(plain(key.value())) : key;
    }

    /** Returns the text that a key stands for. */
    public static String plain(String key) {
        return key.substring(prefixLength(key));
    }

    /** Returns a stored id for a log: the plain id, and its namespace unless that is the default one. */
    public static String describe(InstanceId key) {
        return isQualified(key.value()) ? plain(key.value()) + " (namespace " + namespace(key) + ")" : key.value();
    }

    /** Returns the key of the entry for a stored instance's service name. */
    public static String nameEntry(Instance stored) {
        String id = stored.id().value();
        String name = stored.serviceName().value();
        return isQualified(id) ? id.substring(0, prefixLength(id)) + name : name;
    }

    /** Returns the namespace of a key. */
    public static Namespace namespace(String key) {
        return isQualified(key) ? new Namespace(key.substring(1, prefixLength(key) - 1)) : Namespace.DEFAULT;
    }

    /** Returns the namespace of a stored id. */
    public static Namespace namespace(InstanceId key) {
        return namespace(key.value());
    }

    /** Returns true if the key belongs to the namespace. */
    public static boolean isIn(Namespace namespace, String key) {
        if (!isQualified(key)) {
            return namespace.isDefault();
        }
        return prefixLength(key) == namespace.name().length() + 2 && key.startsWith(namespace.name(), 1);
    }

    /** Returns true if the key belongs to a namespace other than the default one. */
    public static boolean isQualified(String key) {
        return !key.isEmpty() && key.charAt(0) == MARK;
    }

    /** Returns true if the text starts with the well-formed prefix of a namespace other than the default one. */
    static boolean hasValidPrefix(String text) {
        int length = prefixLength(text);
        if (length == 0) {
            return false;
        }
        String name = text.substring(1, length - 1);
        return Namespace.isLabel(name) && !name.equals(Namespace.DEFAULT.name());
    }

    private static int prefixLength(String key) {
        return isQualified(key) ? key.indexOf(MARK, 1) + 1 : 0;
    }
}
