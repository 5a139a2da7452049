// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.history;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A read in progress. Complete it with exactly one of the methods. */
public final class Read {

    private final History history;
    private final String via;
    private final long startNanos;
    private final Cause.Effect incompleteFrom;

    Read(History history, String via, long startNanos, Cause.Effect incompleteFrom) {
        this.incompleteFrom = incompleteFrom;
        this.history = history;
        this.via = via;
        this.startNanos = startNanos;
    }

    /** Records the answer to each query that the request covered, also those without instances. */
    public void answered(Map<Query, Answer> answers) {
        add(new Result.Answers(Result.Kind.LOOKUP, Map.copyOf(answers)));
    }

    /**
     * Records a lookup of entries that does not say that it may be missing instances.
     *
     * @param instancesByEntry the instance ids for every entry that the request covered, also those with none
     */
    public void found(Map<String, ? extends Collection<String>> instancesByEntry) {
        add(Result.Kind.LOOKUP, instancesByEntry);
    }

    /** Records all persistent registrations of a service, whatever their status and health. */
    public void exported(String service, Collection<String> instances) {
        add(Result.Kind.EXPORT, Map.of(service, instances));
    }

    /** Records that a token was accepted, or was rejected as unknown or revoked. */
    public void authenticated(String token, boolean accepted) {
        add(Result.Kind.AUTHENTICATION, Map.of(token, accepted ? List.of(token) : List.<String>of()));
    }

    private void add(Result.Kind kind, Map<String, ? extends Collection<String>> instancesByEntry) {
        Map<Query, Answer> answers = new HashMap<>();
        instancesByEntry.forEach(
                (entry, instances) -> answers.put(history.queryOf(entry), Answer.of(instances, Answer.Mark.NONE)));
        add(new Result.Answers(kind, Map.copyOf(answers)));
    }

    /** Records a listing, over all its pages, of the entries with a prefix. No page said that it may be incomplete. */
    public void listed(String prefix, Collection<String> entries) {
        add(new Result.Listing(prefix, Set.copyOf(entries)));
    }

    /**
     * Records a listing of the services with a prefix that does not say that it may be incomplete.
     *
     * @param lost those of the services that it calls lost
     */
    public void listedServices(String prefix, Collection<String> services, Collection<String> lost) {
        add(new Result.Services(prefix, Set.copyOf(services), Set.copyOf(lost)));
    }

    /** Records an error, or a listing that says that it may be incomplete. */
    public void incomplete() {
        add(new Result.Failure(Answer.Mark.INCOMPLETE, "is refused or incomplete"));
    }

    public void failed(Throwable error) {
        add(new Result.Failure(Answer.Mark.INCOMPLETE, "fails with " + error));
    }

    /** Records a response that has a mark but cannot say which, such as DNS records that must not be cached. */
    public void marked() {
        add(new Result.Failure(Answer.Mark.EXPIRY_PAUSED, "is marked"));
    }

    private void add(Result.Content content) {
        history.add(new Result(via, new Interval(startNanos, history.nowNanos()), content, incompleteFrom));
    }
}
