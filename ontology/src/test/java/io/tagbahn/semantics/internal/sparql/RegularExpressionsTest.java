// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.InvalidArgument;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.apache.jena.query.QueryCancelledException;
import org.apache.jena.sparql.expr.ExprEvalException;
import org.junit.jupiter.api.Test;

class RegularExpressionsTest {

    /** Allows a hundred clock reads before the timeout. */
    private static RegularExpressions patterns() {
        return new RegularExpressions(new Budget(
                1,
                new AtomicLong()::incrementAndGet,
                Duration.ofNanos(100),
                () -> new InvalidArgument("query", "too slow")));
    }

    @Test
    void backtrackingWithoutInputTimesOut() {
        for (String choice : List.of("(|)", "()?", "^?", "$??", "\\1?", "(?:a*|b*)", "( | )")) {
            String pattern = "()" + choice.repeat(20) + "(?!)";
            assertThatThrownBy(() -> patterns().matcher(pattern, "x", "").find(), "%s", choice)
                    .isInstanceOf(QueryCancelledException.class);
        }
    }

    @Test
    void checkpointsChangeNoMatch() {
        String text = "aab (A|b)* = c?";
        for (String pattern : List.of("(a+?)\\1", "([(|*])", "(?i)(a|\\|)", "(?<=a{1,2})(b)", "(\\p{Lu}|c\\?)")) {
            assertThat(patterns().matcher(pattern, "", text).replaceAll("<$1>"))
                    .isEqualTo(Pattern.compile(pattern).matcher(text).replaceAll("<$1>"));
        }
        assertThat(patterns().matcher("a + b [ ]", "x", text).find()).isTrue();
        assertThat(patterns().matcher("|b)*", "q", text).find()).isTrue();
    }

    @Test
    void syntaxThatCouldHideAnAlternationOrCountIsRejected() {
        for (String pattern : List.of("\\Q[\\E(|)]", "\\c[(|)]", "(?x)a", "[a[b]]", "^{99 999}", "(*)")) {
            assertThatThrownBy(() -> patterns().matcher(pattern, "x", ""), "%s", pattern)
                    .isInstanceOf(ExprEvalException.class);
        }
    }
}
