// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.shapes;

import static io.tagbahn.semantics.internal.shapes.StatedShapes.sh;

import io.tagbahn.semantics.internal.sparql.Budget;
import io.tagbahn.semantics.internal.sparql.RegularExpressions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.shacl.Shapes;
import org.apache.jena.shacl.engine.ValidationContext;
import org.apache.jena.shacl.engine.constraint.PatternConstraint;
import org.apache.jena.shacl.parser.Constraint;
import org.apache.jena.shacl.parser.Shape;
import org.apache.jena.shacl.parser.ShapesParser;
import org.apache.jena.shacl.validation.ReportItem;
import org.apache.jena.sparql.expr.nodevalue.NodeFunctions;
import org.jspecify.annotations.Nullable;

/**
 * Compiles the subset of some shapes that is SHACL Core without recursion, so that jena-shacl can run nothing else.
 * Everything that is left out gets a warning, and can only make a shape accept more.
 */
final class ShapeCompiler {

    private static final int NESTING_MAX = 50;

    /** The most work for all shapes together. */
    private static final long STEPS_MAX = 20_000_000;

    private static final Set<String> TARGETS = words("targetClass targetNode targetSubjectsOf targetObjectsOf");
    private static final Set<String> SHAPE_LISTS = words("and or xone");
    private static final Set<String> SHAPE_LINKS = words("and or xone node property not qualifiedValueShape");

    /** These would refuse more if a shape below them accepted more. */
    private static final Set<String> NEGATIONS = words("not xone qualifiedValueShape");

    /** Jena accepts these in a node shape, and then fails on every description. */
    private static final Set<String> NEED_PATH = words("minCount maxCount uniqueLang qualifiedValueShape");

    private static final Set<String> PATHS =
            words("path inversePath alternativePath zeroOrMorePath oneOrMorePath zeroOrOnePath");
    private static final Set<String> PAIRS = words("equals disjoint lessThan lessThanOrEquals");
    private static final Set<String> VALUES = words("""
            class datatype nodeKind minCount maxCount minExclusive minInclusive maxExclusive maxInclusive
            minLength maxLength pattern flags languageIn uniqueLang qualifiedMinCount qualifiedMaxCount
            qualifiedValueShapesDisjoint closed ignoredProperties hasValue in deactivated message severity""");
    private static final Set<String> ANNOTATIONS =
            words("name description order group defaultValue declare prefix namespace prefixes select ask");

    /** In a path, ARQ takes these for functions, and loads a class for some. */
    private static final Pattern FUNCTION = Pattern.compile("java:.*|http://jena\\.(apache\\.org|hpl\\.hp\\.com)/.*");

    private final ShapeGraph stated = new ShapeGraph();
    private final ShapeGraph runnable = new ShapeGraph();
    private final ShapeText text;

    /** Whether each visited shape runs as it was written. */
    private final Map<Node, Boolean> isWhole = new HashMap<>();

    private final Set<Node> enclosing = new HashSet<>();
    private final Set<Node> copied = new HashSet<>();

    /** Parsed while its graph is empty, because Jena's own search would give up on all shapes if one is malformed. */
    final Shapes shapes = Shapes.parse(runnable);

    final List<Shape> targeted = new ArrayList<>();
    final Set<String> warnings = new LinkedHashSet<>();

    /** The properties that the shapes read. */
    final Set<Node> properties = new HashSet<>();

    private static Set<String> words(String text) {
        return Set.of(text.split("\\s+"));
    }

    ShapeCompiler(List<Triple> triples, ShapeText text) {
        this.text = text;
        triples.forEach(stated::addStated);
        Set<Node> roots = new LinkedHashSet<>();
        for (Triple triple : triples) {
            if (TARGETS.contains(nameOf(triple))) {
                roots.add(triple.getSubject());
            }
        }
        Map<Node, Shape> parsed = new LinkedHashMap<>();
        long stepsLeft = STEPS_MAX;
        for (Node root : roots) {
            Budget budget = ShapeCheck.newBudget(Math.min(ShapeCheck.STEPS_MAX, stepsLeft));
            stated.budget = budget;
            runnable.budget = budget;
            try {
                targeted.add(budget.enforce(() -> {
                    visit(root, root);
                    return ShapesParser.parseShape(parsed, runnable, root);
                }));
            } catch (RuntimeException | StackOverflowError e) {
                warn(root, "is malformed or too complex, so it is ignored: " + ShapeText.cut(e.getMessage()));
                enclosing.clear();
                isWhole.putIfAbsent(root, false);
            }
            stepsLeft -= budget.steps();
        }
        runnable.budget = null;
        parsed.values().forEach(shape -> ((List<Constraint>) shape.getConstraints()).replaceAll(BoundedPattern::of));
        for (Triple triple : triples) {
            Node shape = triple.getSubject();
            String name = nameOf(triple);
            boolean isOutermost =
                    shape.isURI() || stated.around(Node.ANY, shape).isEmpty();
            if (isOutermost && !isWhole.containsKey(shape) && !name.isEmpty() && !ANNOTATIONS.contains(name)) {
                warn(shape, "is ignored, because it has no target of SHACL Core, such as sh:targetClass");
            }
        }
    }

    private static String nameOf(Triple triple) {
        String predicate = triple.getPredicate().getURI();
        return predicate.startsWith(StatedShapes.SH) ? predicate.substring(StatedShapes.SH.length()) : "";
    }

    private void warn(Node shape, String problem) {
        warnings.add((shape.isURI() ? "the shape " + text.term(shape) : "an unnamed shape") + " " + problem);
    }

    /** @param named the nearest shape with an IRI, for messages */
    private boolean visit(Node shape, Node named) {
        Boolean known = isWhole.get(shape);
        if (known != null) {
            return known;
        }
        enclosing.add(shape);
        boolean isAll = true;
        for (Triple triple : stated.find(shape, Node.ANY, Node.ANY).toList()) {
            isAll &= take(triple, shape.isURI() ? shape : named);
        }
        enclosing.remove(shape);
        isWhole.put(shape, isAll);
        return isAll;
    }

    /** Copies one statement of a shape if it may run, and returns whether it runs exactly as it was written. */
    private boolean take(Triple triple, Node named) {
        String name = nameOf(triple);
        boolean isAll = true;
        if (NEED_PATH.contains(name)
                && stated.objects(triple.getSubject(), sh("path")).stream().allMatch(ShapeCompiler::isFunction)) {
            return skip(named, name, "its shape has no sh:path");
        } else if (SHAPE_LINKS.contains(name)) {
            Node object = triple.getObject();
            for (Node inner : SHAPE_LISTS.contains(name) ? stated.members(object) : List.of(object)) {
                if (enclosing.contains(inner) || enclosing.size() >= NESTING_MAX) {
                    return skip(named, name, "it is recursive, or nested more than " + NESTING_MAX + " deep");
                }
                isAll &= visit(inner, named);
            }
            if (!isAll && NEGATIONS.contains(name)) {
                return skip(named, name, "it depends on a constraint that does not run");
            }
        } else if (name.equals("pattern")) {
            try {
                RegularExpressions.compile(
                        NodeFunctions.str(triple.getObject()),
                        stated.objects(triple.getSubject(), sh("flags")).stream()
                                .map(NodeFunctions::str)
                                .findFirst()
                                .orElse(""));
            } catch (RuntimeException e) {
                return skip(named, name, "of this error: " + e.getMessage());
            }
        } else if (name.equals("path") && isFunction(triple.getObject())) {
            return skip(named, name, "it names a function");
        } else if (ANNOTATIONS.contains(name)) {
            return true;
        } else if (!name.equals("path") && !TARGETS.contains(name) && !VALUES.contains(name) && !PAIRS.contains(name)) {
            return skip(named, name, "it is not part of SHACL Core");
        }
        runnable.add(triple);
        copyStructure(triple.getObject(), name.equals("path") || PAIRS.contains(name));
        return isAll;
    }

    private static boolean isFunction(Node term) {
        return FUNCTION.matcher(term.toString()).matches();
    }

    private boolean skip(Node shape, String parameter, String reason) {
        warn(shape, "has an sh:" + parameter + " that never runs, because " + reason);
        return false;
    }

    /** Copies the lists and paths that begin at a node. A path with a function is left malformed. */
    private void copyStructure(Node start, boolean isPath) {
        List<Node> pending = new ArrayList<>(List.of(start));
        while (!pending.isEmpty()) {
            Node node = pending.removeLast();
            if (isPath && node.isURI()) {
                properties.add(node);
            }
            if (copied.add(node)) {
                stated.find(node, Node.ANY, Node.ANY)
                        .filterKeep(part -> nameOf(part).isEmpty()
                                || (PATHS.contains(nameOf(part))
                                        && !nameOf(part).equals("path")))
                        .filterDrop(part -> isFunction(part.getObject()))
                        .forEach(part -> {
                            runnable.add(part);
                            pending.add(part.getObject());
                        });
            }
        }
    }

    /** Jena's {@code sh:pattern}, with a matcher that the check's budget can stop. */
    private static final class BoundedPattern extends PatternConstraint {

        private final Pattern bounded;

        private BoundedPattern(PatternConstraint stated) {
            super(stated.getPattern(), stated.getFlagsStr());
            // With the flag q, Jena has already quoted the pattern.
            String flags = Objects.toString(stated.getFlagsStr(), "");
            String pattern = stated.getPattern();
            this.bounded = RegularExpressions.compile(
                    flags.contains("q") && pattern.startsWith("\\Q") && pattern.endsWith("\\E")
                            ? pattern.substring(2, pattern.length() - 2)
                            : pattern,
                    flags);
        }

        static Constraint of(Constraint constraint) {
            return constraint instanceof PatternConstraint pattern ? new BoundedPattern(pattern) : constraint;
        }

        @Override
        protected @Nullable ReportItem validate(ValidationContext context, Node value) {
            Budget budget = Objects.requireNonNull(((ShapeGraph) context.getDataGraph()).budget);
            return !value.isBlank()
                            && RegularExpressions.matcher(bounded, NodeFunctions.str(value), budget)
                                    .find()
                    ? null
                    : new ReportItem("does not match", value);
        }
    }
}
