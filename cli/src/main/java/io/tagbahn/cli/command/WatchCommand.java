// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import com.google.gson.JsonObject;
import io.tagbahn.cli.command.DiscoveryReport.Found;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.cli.console.Failure;
import io.tagbahn.cli.console.JsonOption;
import io.tagbahn.cli.console.UsageError;
import io.tagbahn.cli.terms.TagArgument;
import io.tagbahn.cli.terms.TermExpander;
import io.tagbahn.cli.terms.TermOptions;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.WatchListener;
import io.tagbahn.client.internal.runtime.Subscription;
import io.tagbahn.model.CallerKind;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.QueryResult;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.TagPeers;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.semantics.MatchQuery;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tagbahn watch}. */
@Command(
        name = "watch",
        description = "Print the result of a lookup whenever it changes.",
        footer = {"", "Example:", "  tagbahn watch --concept payment"})
public final class WatchCommand implements Callable<Integer> {

    private static final Duration POLL = Duration.ofMillis(50);

    /** Bounds the queue of unprinted results. Each watch delivers one result at a time. */
    private static final int WAITING_MAX = 1_000;

    private final Environment environment;

    @Mixin
    private RegistryOptions registry = new RegistryOptions();

    @Mixin
    private LookupScope scope = new LookupScope();

    @Mixin
    private TermOptions termOptions = new TermOptions();

    @Mixin
    private JsonOption json = new JsonOption();

    @Mixin
    private QueryOptions queryOptions = new QueryOptions();

    @Parameters(arity = "0..1", paramLabel = "[NAME]", description = "Watch this service name or exact tag.")
    private @Nullable String nameOrTag;

    @Option(names = "--tag", paramLabel = "TAG", description = "Watch this exact tag or service name. Repeatable.")
    private List<String> tags = new ArrayList<>();

    @Option(
            names = {"--name", "--service"},
            paramLabel = "NAME",
            description = "Watch the service with this name.")
    private @Nullable String name;

    @Option(names = "--concept", paramLabel = "IRI", description = "Watch this concept, as in discover.")
    private @Nullable String concept;

    @Option(names = "--statement", paramLabel = "STATEMENT", description = "Watch this statement, as in discover.")
    private @Nullable String statement;

    @Option(
            names = "--mode",
            paramLabel = "MODE",
            description = "Match as in discover: specialise (default), cover or any.")
    private DiscoverCommand.Mode mode = DiscoverCommand.Mode.SPECIALISE;

    @Option(names = "--explain", description = "Show the axioms that make each tag match.")
    private boolean explain;

    @Option(
            names = "--changes",
            paramLabel = "N",
            description = "Exit after this many results. Default: run until interrupted.")
    private @Nullable Long changes;

    public WatchCommand(Environment environment) {
        this.environment = environment;
    }

    /** A result or an error from a watch. */
    private record Event(String target, Optional<LookupReport> found, Optional<RegistryException> error) {}

    @Override
    public Integer call() {
        long left = Optional.ofNullable(changes).orElse(Long.MAX_VALUE);
        if (left < 1) {
            throw new InvalidArgument("--changes", "must be at least 1, got " + left);
        }
        TermExpander terms = termOptions.terms();
        if (name != null) {
            queryOptions.requireService(name);
        }
        if (queryOptions.isGiven()) {
            InstanceQuery query = combinedQuery(terms);
            return run((client, events) -> List.of(watch(client, query, events)), terms, left);
        }
        List<String> spellings = Stream.concat(Stream.ofNullable(nameOrTag), tags.stream())
                .map(tag -> TagArgument.parse(tag, terms).spelling())
                .distinct()
                .toList();
        List<MatchQuery> queries = queries(terms);
        if (spellings.isEmpty() && queries.isEmpty()) {
            throw new UsageError("nothing to watch; pass a service name, or --name, --tag, --concept or --statement");
        }
        return run((client, events) -> watches(client, spellings, queries, events), terms, left);
    }

    private int run(
            BiFunction<RegistryClient, BlockingQueue<Event>, List<Subscription>> start, TermExpander terms, long left) {
        environment.stop().enableGracefulStop();
        environment.stop().surviveHangUp();
        BlockingQueue<Event> events = new LinkedBlockingQueue<>(WAITING_MAX);
        CallerKind kind = environment.out().isTerminal() ? CallerKind.PERSON : CallerKind.AUTOMATIC;
        try (RegistryClient client = scope.connect(registry, environment, kind)) {
            client.status(); // fail fast if no node is reachable
            List<Subscription> watches = start.apply(client, events);
            try {
                print(events, terms, left);
            } finally {
                watches.forEach(Subscription::close);
            }
        }
        return ExitCode.DONE;
    }

    private InstanceQuery combinedQuery(TermExpander terms) {
        List<String> required = new ArrayList<>(tags);
        Stream.of(nameOrTag, name, concept, statement).filter(Objects::nonNull).forEach(required::add);
        return queryOptions.query(required, terms, mode.mode(), explain, Optional.empty());
    }

    private static Subscription watch(RegistryClient client, InstanceQuery query, BlockingQueue<Event> events) {
        return client.engine().rawWatches().watch(query, new Queued<QueryResult>(query.toString(), events) {
            @Override
            LookupReport found(QueryResult result) {
                return new QueryReport(result);
            }
        });
    }

    private List<MatchQuery> queries(TermExpander terms) {
        List<MatchQuery> queries = new ArrayList<>();
        if (concept != null) {
            queries.add(query("--concept", terms.concept(concept)));
        }
        if (statement != null) {
            queries.add(query("--statement", terms.statement(statement)));
        }
        return queries;
    }

    private MatchQuery query(String option, String pattern) {
        try {
            MatchQuery query = MatchQuery.parse(pattern).inMode(mode.mode());
            return explain ? query.explained() : query;
        } catch (InvalidArgument e) {
            throw e.at(option);
        }
    }

    private static List<Subscription> watches(
            RegistryClient client, List<String> spellings, List<MatchQuery> queries, BlockingQueue<Event> events) {
        List<Subscription> watches = new ArrayList<>();
        if (!spellings.isEmpty()) {
            watches.add(client.engine().rawWatches().watch(spellings, new Queued<TagPeers>("tags", events) {
                @Override
                DiscoveryReport found(TagPeers peers) {
                    return new DiscoveryReport(
                            spellings.stream()
                                    .filter(peers.instances()::containsKey)
                                    .map(tag ->
                                            Found.exactly(tag, peers.instances().getOrDefault(tag, List.of())))
                                    .toList(),
                            peers.degradedReason(),
                            List.of());
                }
            }));
        }
        for (MatchQuery query : queries) {
            watches.add(client.engine()
                    .rawWatches()
                    .watch(
                            query,
                            Optional.empty(),
                            new Queued<SemanticAnswer>(query.pattern().spelling(), events) {
                                @Override
                                DiscoveryReport found(SemanticAnswer answer) {
                                    return SemanticReport.of(answer);
                                }
                            }));
        }
        return watches;
    }

    /** Passes results to the printing thread. */
    private abstract static class Queued<A> implements WatchListener<A> {
        private final String target;
        private final BlockingQueue<Event> events;

        Queued(String target, BlockingQueue<Event> events) {
            this.target = target;
            this.events = events;
        }

        abstract LookupReport found(A answer);

        @Override
        public void changed(A answer) {
            put(new Event(target, Optional.of(found(answer)), Optional.empty()));
        }

        @Override
        public void failed(RegistryException error) {
            put(new Event(target, Optional.empty(), Optional.of(error)));
        }

        private void put(Event event) {
            try {
                events.put(event); // blocking is safe: the client replaces undelivered results with newer ones
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void print(BlockingQueue<Event> events, TermExpander terms, long most) {
        long left = most;
        Set<String> answered = new HashSet<>();
        while (left > 0 && !environment.stop().isRaised()) {
            Optional<Event> event = next(events);
            if (event.isEmpty()) {
                continue;
            }
            if (event.get().error().isPresent()) {
                RegistryException error = event.get().error().get();
                boolean isFirst = !answered.contains(event.get().target());
                if (isFirst
                        && error instanceof InvalidArgument invalid
                        && invalid.field().equals("pattern")) {
                    throw invalid.at("--concept"); // a name that does not resolve
                }
                if (isFirst && (error instanceof InvalidArgument || error instanceof Unauthorized)) {
                    throw error; // retrying cannot help
                }
                environment.printStatus(Failure.of(error).message());
                continue;
            }
            answered.add(event.get().target());
            LookupReport found = event.get().found().orElse(DiscoveryReport.NOTHING);
            if (json.isEnabled()) {
                JsonObject document = new JsonObject();
                document.addProperty("target", event.get().target());
                JsonObject answer = found.json();
                answer.entrySet().forEach(field -> document.add(field.getKey(), field.getValue()));
                environment.out().json(document);
            } else {
                environment
                        .out()
                        .line("-- " + terms.abbreviate(event.get().target()) + ": " + found.count() + " found");
                found.printMatches(environment, terms, scope.requested(environment));
                found.printWarnings(environment, terms);
            }
            environment.out().flush();
            left--;
        }
    }

    private static Optional<Event> next(BlockingQueue<Event> events) {
        try {
            return Optional.ofNullable(events.poll(POLL.toMillis(), TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }
}
