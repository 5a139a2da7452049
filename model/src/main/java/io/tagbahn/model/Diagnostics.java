// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import io.tagbahn.annotation.Internal;
import java.util.AbstractList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.RandomAccess;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The diagnostics of a result. The public API shows them as an immutable list of texts, and this list also knows their kinds.
 * Combine such lists with the methods here, because a copy into another collection has only hints.
 *
 * @hidden
 */
@Internal
public final class Diagnostics extends AbstractList<String> implements RandomAccess {

    public static final Diagnostics NONE = new Diagnostics(List.of());

    private final List<Diagnostic> entries;

    private Diagnostics(List<Diagnostic> entries) {
        this.entries = entries;
    }

    public static Diagnostics ofEntries(Collection<Diagnostic> entries) {
        return entries.isEmpty() ? NONE : new Diagnostics(List.copyOf(entries));
    }

    /** Returns the diagnostics of a result with their kinds. The texts of any other list become hints. */
    public static Diagnostics from(List<String> texts) {
        if (texts instanceof Diagnostics typed) {
            return typed;
        }
        return texts.isEmpty()
                ? NONE
                : ofEntries(List.copyOf(texts).stream().map(Diagnostic::hint).toList());
    }

    public List<Diagnostic> entries() {
        return entries;
    }

    public Diagnostics plus(Diagnostic entry) {
        return plus(ofEntries(List.of(entry)));
    }

    public Diagnostics plus(List<String> more) {
        return more.isEmpty()
                ? this
                : ofEntries(Stream.concat(entries.stream(), from(more).entries.stream())
                        .toList());
    }

    public Diagnostics filter(Predicate<Diagnostic> keeps) {
        return isEmpty() ? this : ofEntries(entries.stream().filter(keeps).toList());
    }

    public Diagnostics termWarnings() {
        return filter(Diagnostic::isTermWarning);
    }

    /** Keeps the first of the entries that have the same text. */
    public Diagnostics distinct() {
        if (size() < 2) {
            return this;
        }
        Set<String> seen = new HashSet<>();
        return filter(entry -> seen.add(entry.text()));
    }

    public Diagnostics sorted() {
        return size() < 2
                ? this
                : ofEntries(entries.stream()
                        .sorted(Comparator.comparing(Diagnostic::text))
                        .toList());
    }

    public Diagnostics limit(int count) {
        return size() <= count ? this : ofEntries(entries.subList(0, count));
    }

    @Override
    public String get(int index) {
        return entries.get(index).text();
    }

    @Override
    public int size() {
        return entries.size();
    }
}
