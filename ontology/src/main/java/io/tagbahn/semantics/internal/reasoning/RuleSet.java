// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.reasoning;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.semantics.internal.rules.StandardRules;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.apache.jena.graph.Graph;
import org.apache.jena.reasoner.FGraph;
import org.apache.jena.reasoner.Finder;
import org.apache.jena.reasoner.InfGraph;
import org.apache.jena.reasoner.Reasoner;
import org.apache.jena.reasoner.TriplePattern;
import org.apache.jena.reasoner.rulesys.ClauseEntry;
import org.apache.jena.reasoner.rulesys.FBRuleReasoner;
import org.apache.jena.reasoner.rulesys.Functor;
import org.apache.jena.reasoner.rulesys.GenericRuleReasoner;
import org.apache.jena.reasoner.rulesys.OWLFBRuleReasoner;
import org.apache.jena.reasoner.rulesys.Rule;
import org.apache.jena.reasoner.rulesys.RulePreprocessHook;
import org.apache.jena.reasoner.rulesys.impl.OWLRuleTranslationHook;
import org.apache.jena.reasoner.rulesys.impl.RDFSCMPPreprocessHook;
import org.apache.jena.reasoner.transitiveReasoner.TransitiveReasoner;
import org.apache.jena.vocabulary.RDFS;
import org.jspecify.annotations.Nullable;

/**
 * The checked rules of a Jena reasoner, ready to run in a {@link BoundedInfGraph}.
 *
 * <p>The reasoner itself is never bound to data: {@code bind} already runs rules, and nothing could stop it.
 *
 * @param hooks Jena's own preprocessors, such as the translation of {@code owl:intersectionOf} into rules
 * @param schema the triples that were bound to the reasoner with {@code bindSchema}
 */
public record RuleSet(List<Rule> rules, List<RulePreprocessHook> hooks, Graph schema) {

    private static final String INFERRED_SCHEMA = "a schema that has a reasoner of its own";

    private static final Set<Class<?>> JENA_HOOKS = Set.of(OWLRuleTranslationHook.class, RDFSCMPPreprocessHook.class);

    /** @throws InvalidArgument if the reasoner is not rule-based, or one of its rules is not allowed */
    public static RuleSet of(Reasoner reasoner) {
        if (reasoner.getClass() == TransitiveReasoner.class) {
            return new RuleSet(StandardRules.transitivity(), List.of(), schema((TransitiveReasoner) reasoner));
        }
        if (!(reasoner instanceof FBRuleReasoner ruleReasoner)) {
            throw unbounded(reasoner.getClass().getName());
        }
        List<Rule> rules = new ArrayList<>();
        for (Rule rule : ruleReasoner.getRules()) {
            RuleCheck.problem(rule).ifPresent(problem -> {
                throw new InvalidArgument("reasoner", "rule " + rule.toShortString() + ": " + problem);
            });
            if (!typesByDomainOrRange(rule)) {
                rules.add(rule);
            }
        }
        List<RulePreprocessHook> hooks = new ArrayList<>();
        if (reasoner instanceof OWLFBRuleReasoner) {
            hooks.add(new OWLRuleTranslationHook());
        } else if (reasoner instanceof GenericRuleReasoner generic) {
            applySettings(generic, rules, hooks);
        }
        Graph schema = ruleReasoner.getBoundSchema();
        // Backward mode keeps the schema as it was given; the other modes wrap it in their own inference graph.
        if (schema instanceof InfGraph
                && reasoner instanceof GenericRuleReasoner generic
                && GenericRuleReasoner.BACKWARD.equals(setting(generic, "mode"))) {
            throw unbounded(INFERRED_SCHEMA);
        }
        return new RuleSet(List.copyOf(rules), List.copyOf(hooks), schema == null ? Graph.emptyGraph : stated(schema));
    }

    private static Graph schema(TransitiveReasoner reasoner) {
        Finder schema = reasoner.getTbox();
        if (schema == null) {
            return Graph.emptyGraph;
        }
        if (schema instanceof FGraph bound && !(bound.getGraph() instanceof InfGraph)) {
            return bound.getGraph();
        }
        throw unbounded(INFERRED_SCHEMA);
    }

    /** The triples of a graph without its inferences. */
    public static Graph stated(Graph graph) {
        Graph raw = graph instanceof InfGraph inferred ? inferred.getRawGraph() : graph;
        if (raw instanceof InfGraph) {
            throw unbounded("an InfModel over another InfModel");
        }
        return raw;
    }

    private static InvalidArgument unbounded(String what) {
        return new InvalidArgument(
                "reasoner",
                what + " cannot run within limits; use Jena's RDFS, OWL or generic rule reasoner,"
                        + " or copy the inferences into a plain Model");
    }

    /** RDFS entailment rules 2 and 3. Domain and range describe a property; they must not make a tag match. */
    private static boolean typesByDomainOrRange(Rule rule) {
        return ("rdfs2".equals(rule.getName()) || "rdfs3".equals(rule.getName()))
                && Arrays.stream(rule.getBody())
                        .anyMatch(clause -> clause instanceof TriplePattern pattern
                                && (pattern.getPredicate().equals(RDFS.Nodes.domain)
                                        || pattern.getPredicate().equals(RDFS.Nodes.range)));
    }

    private static void applySettings(GenericRuleReasoner reasoner, List<Rule> rules, List<RulePreprocessHook> hooks) {
        Object mode = setting(reasoner, "mode");
        if (GenericRuleReasoner.BACKWARD.equals(mode)) {
            List<Rule> backward =
                    rules.stream().flatMap(rule -> backward(rule).stream()).toList();
            rules.clear();
            rules.addAll(backward);
        } else if (!GenericRuleReasoner.HYBRID.equals(mode)) {
            rules.removeIf(rule -> rule.isBackward() && rule.bodyLength() > 0);
        } else if (Boolean.TRUE.equals(setting(reasoner, "enableTGCCaching"))) {
            rules.addAll(StandardRules.transitivity());
        }
        if (setting(reasoner, "preprocessorHooks") instanceof Collection<?> configured) {
            for (Object hook : configured) {
                if (!JENA_HOOKS.contains(hook.getClass())) {
                    throw unbounded("the preprocessing hook " + hook.getClass().getName());
                }
                hooks.add((RulePreprocessHook) hook);
            }
        }
    }

    /** A rule as backward mode runs it: one backward rule per conclusion. */
    private static List<Rule> backward(Rule rule) {
        if (rule.bodyLength() == 0) {
            return List.of(rule);
        }
        List<Rule> split = new ArrayList<>();
        for (ClauseEntry conclusion : rule.getHead()) {
            Rule part = new Rule(rule.getName(), new ClauseEntry[] {conclusion}, rule.getBody());
            part.setBackward(true);
            part.setNumVars(rule.getNumVars());
            split.add(part);
        }
        return Collections.unmodifiableList(split);
    }

    /** Reads a protected field: {@link GenericRuleReasoner} has setters for its settings, but no getters. */
    private static @Nullable Object setting(GenericRuleReasoner reasoner, String name) {
        try {
            Field field = GenericRuleReasoner.class.getDeclaredField(name);
            field.setAccessible(true);
            return field.get(reasoner);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("unsupported Jena version: cannot read GenericRuleReasoner." + name, e);
        }
    }

    /** The data together with everything that the rules derive from it. */
    Entailment bind(Graph data, SafeBuiltins builtins, ReasoningBudget budget) {
        BoundedInfGraph graph = new BoundedInfGraph(
                new HierarchyRules(
                        rules.stream().map(rule -> metered(rule, builtins)).toList(), budget),
                data,
                budget);
        hooks.forEach(graph::addPreprocessingHook);
        return graph.run();
    }

    private static Rule metered(Rule rule, SafeBuiltins builtins) {
        Rule copy = new Rule(
                rule.getName(), metered(rule.getHead(), rule, builtins), metered(rule.getBody(), rule, builtins));
        copy.setBackward(rule.isBackward());
        copy.setNumVars(rule.getNumVars());
        return copy;
    }

    private static ClauseEntry[] metered(ClauseEntry[] clauses, Rule rule, SafeBuiltins builtins) {
        ClauseEntry[] copies = clauses.clone();
        for (int i = 0; i < copies.length; i++) {
            if (copies[i] instanceof Rule nested) {
                copies[i] = metered(nested, builtins);
            } else if (copies[i] instanceof Functor call) {
                copies[i] = new Functor(call.getName(), call.getArgs(), builtins.metered(call.getImplementor(), rule));
            }
        }
        return copies;
    }
}
