// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.jena.sparql.ARQConstants;
import org.apache.jena.sparql.expr.ExprList;
import org.apache.jena.sparql.expr.NodeValue;
import org.apache.jena.sparql.function.FunctionBase;
import org.apache.jena.sparql.function.FunctionFactory;
import org.apache.jena.sparql.function.FunctionRegistry;
import org.apache.jena.sparql.function.StandardFunctions;
import org.apache.jena.sparql.function.library.e;
import org.apache.jena.sparql.function.library.langeq;
import org.apache.jena.sparql.function.library.localname;
import org.apache.jena.sparql.function.library.max;
import org.apache.jena.sparql.function.library.min;
import org.apache.jena.sparql.function.library.namespace;
import org.apache.jena.sparql.function.library.pi;
import org.apache.jena.sparql.function.library.sha1sum;
import org.apache.jena.sparql.function.library.sprintf;
import org.apache.jena.sparql.function.library.sqrt;
import org.apache.jena.sparql.function.library.strjoin;
import org.apache.jena.sparql.function.library.strlen;
import org.apache.jena.sparql.function.library.substr;
import org.apache.jena.vocabulary.XSD;
import org.jspecify.annotations.Nullable;

/**
 * The functions that a selector may call by IRI: the XSD casts, and ARQ's pure functions on strings and numbers. No
 * class is loaded by a name in the query.
 */
public final class Functions extends FunctionRegistry {

    private static final String AFN = ARQConstants.ARQFunctionLibraryURI;
    private static final Pattern ARITHMETIC = Pattern.compile("abs|ceiling|floor|round.*|numeric-.*|min|max|sqrt");
    private static final Pattern DIGITS = Pattern.compile("\\d+");
    private static final Pattern FORMAT_SPECIFIER = Pattern.compile("%[^a-zA-Z%]*+");
    private static final Pattern INTEGER_SPECIFIER = Pattern.compile(FORMAT_SPECIFIER + "[doxX]");

    private static final Map<String, FunctionFactory> KNOWN = new HashMap<>(Map.ofEntries(
            Map.entry(AFN + "e", _ -> new e()),
            Map.entry(AFN + "langeq", _ -> new langeq()),
            Map.entry(AFN + "localname", _ -> new localname()),
            Map.entry(AFN + "max", _ -> new max()),
            Map.entry(AFN + "min", _ -> new min()),
            Map.entry(AFN + "namespace", _ -> new namespace()),
            Map.entry(AFN + "pi", _ -> new pi()),
            Map.entry(AFN + "sha1sum", _ -> new sha1sum()),
            Map.entry(AFN + "sprintf", _ -> new sprintf()),
            Map.entry(AFN + "sqrt", _ -> new sqrt()),
            Map.entry(AFN + "strjoin", _ -> new strjoin()),
            Map.entry(AFN + "strlen", _ -> new strlen()),
            Map.entry(AFN + "substr", _ -> new substr()),
            Map.entry(AFN + "substring", _ -> new substr())));

    static {
        // An application may have added its own functions to the global registry.
        FunctionRegistry standard = new FunctionRegistry();
        StandardFunctions.loadStdDefs(standard);
        Pattern excluded = Pattern.compile(".*#(apply|error|collation-key|implicit-timezone|adjust-.*)");
        standard.keys().forEachRemaining(iri -> {
            if ((iri.startsWith(XSD.NS)
                            || iri.startsWith(ARQConstants.fnPrefix)
                            || iri.startsWith(ARQConstants.mathPrefix))
                    && !excluded.matcher(iri).matches()) {
                KNOWN.put(iri, standard.getFunctionFactory(iri));
            }
        });
    }

    private final Budget budget;

    Functions(Budget budget) {
        this.budget = budget;
    }

    public static @Nullable FunctionFactory find(String iri) {
        return KNOWN.get(iri);
    }

    @Override
    public @Nullable FunctionFactory getFunctionFactory(String iri) {
        FunctionFactory factory = find(iri);
        return factory == null || iri.startsWith(XSD.NS)
                ? factory
                : _ -> factory.create(iri) instanceof FunctionBase function
                        ? new Bounded(function, iri)
                        : factory.create(iri);
    }

    /** Checks the size of a result before the function allocates it. */
    private final class Bounded extends FunctionBase {
        private final FunctionBase function;
        private final String name;
        private final boolean isArithmetic;

        Bounded(FunctionBase function, String iri) {
            this.function = function;
            this.name = iri.substring(iri.indexOf('#') + 1);
            this.isArithmetic = iri.startsWith(ARQConstants.mathPrefix)
                    || ARITHMETIC.matcher(name).matches();
        }

        @Override
        public void checkBuild(String iri, ExprList arguments) {
            function.checkBuild(iri, arguments);
        }

        @Override
        public NodeValue exec(List<NodeValue> written) {
            List<NodeValue> values =
                    isArithmetic ? written.stream().map(ValueOrder::asNumber).toList() : written;
            budget.checkDeadline();
            budget.checkLength((long) estimateLength(values));
            return function.exec(name.equals("sprintf") ? withDecimals(values) : values);
        }

        /** The fee {@code 2.00} has become an integer, which {@code %.2f} does not accept. */
        private static List<NodeValue> withDecimals(List<NodeValue> values) {
            return INTEGER_SPECIFIER.matcher(values.getFirst().asString()).find()
                    ? values
                    : values.stream()
                            .map(value -> value.isInteger() ? NodeValue.makeDecimal(value.getDecimal()) : value)
                            .toList();
        }

        private double estimateLength(List<NodeValue> values) {
            return switch (name) {
                case "concat" -> lengthOf(values);
                case "strjoin" -> lengthOf(values) + lengthOf(values.subList(0, 1)) * values.size();
                case "sprintf" -> {
                    double arguments = lengthOf(values.subList(1, values.size()));
                    yield FORMAT_SPECIFIER
                            .matcher(values.getFirst().asString())
                            .results()
                            .mapToDouble(specifier -> arguments + sumOfNumbers(specifier.group()))
                            .sum();
                }
                case "pow" -> values.getFirst().isInteger() ? lengthOf(values.subList(0, 1)) * integerAt(values, 1) : 0;
                case "exp10" -> integerAt(values, 0);
                case "round", "round-half-to-even" ->
                    values.size() > 1 ? Math.abs(values.get(1).getDouble()) : 0;
                default -> 0;
            };
        }

        private static double lengthOf(List<NodeValue> values) {
            return values.stream()
                    .mapToDouble(value -> value.asString().length())
                    .sum();
        }

        private static double sumOfNumbers(String text) {
            return DIGITS.matcher(text)
                    .results()
                    .mapToDouble(number -> Double.parseDouble(number.group()))
                    .sum();
        }

        /** Only a power of integers is exact, and so can have any number of digits. */
        private static double integerAt(List<NodeValue> values, int position) {
            return values.get(position).isInteger()
                    ? Math.abs(values.get(position).getDouble())
                    : 0;
        }
    }
}
