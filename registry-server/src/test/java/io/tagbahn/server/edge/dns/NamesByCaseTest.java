// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.dns;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class NamesByCaseTest {

    private final NamesByCase names = new NamesByCase(3);

    @Test
    void nameIsFoundUnderAllItsSpellings() {
        List.of("Books", "books", "BOOKS", "Books").forEach(names::add);

        assertThat(names.spellings("books")).containsExactlyInAnyOrder("Books", "books", "BOOKS");
        assertThat(names.size()).isEqualTo(1);

        List.of("Books", "BOOKS", "never there", "Books").forEach(names::remove);
        assertThat(names.spellings("books")).containsExactly("books");
        names.remove("books");
        assertThat(names.exists("books")).isFalse();
        assertThat(names.size()).isZero();
    }

    @Test
    void lettersOutsideAsciiKeepTheirCase() {
        names.add("\u00C4B");

        assertThat(names.spellings("\u00C4b")).containsExactly("\u00C4B");
        assertThat(names.exists("\u00E4b")).isFalse();
    }

    @Test
    void dottedNameKeepsItsParentNamesAlive() {
        names.add("a.EU.pay");
        names.add("b.eu.pay");
        assertThat(List.of("a.eu.pay", "eu.pay", "pay")).allMatch(names::exists);
        assertThat(names.exists("ay")).isFalse();

        names.remove("a.EU.pay");
        assertThat(List.of("b.eu.pay", "eu.pay", "pay")).allMatch(names::exists);
        names.remove("b.eu.pay");
        assertThat(List.of("b.eu.pay", "eu.pay", "pay")).noneMatch(names::exists);
    }

    @Test
    void nameThatDnsCannotRepresentIsIgnored() {
        String label = "l".repeat(63);
        List<String> none = List.of(
                "http://example.org/Book",
                "urn:book",
                "<http://example.org/Book> <urn:has> <urn:horror>",
                "a..b",
                ".a",
                "a.",
                label + "l",
                String.join(".", label, label, label, label));

        none.forEach(names::add);

        assertThat(names.size()).isZero();
        assertThat(NamesByCase.isName(String.join(".", label, label, label))).isTrue();
        assertThat(NamesByCase.isName("10:30")).isTrue();
    }

    @Test
    void namesAndSpellingsAreBounded() {
        List.of("a", "b", "c", "d").forEach(names::add);
        assertThat(names.size()).isEqualTo(3);
        assertThat(names.exists("d")).isFalse();
        names.remove("d");
        names.remove("a");
        names.add("d");
        assertThat(names.exists("d")).isTrue();

        NamesByCase one = new NamesByCase(1);
        for (int i = 0; i < 32; i++) {
            StringBuilder spelling = new StringBuilder("abcde");
            for (int bit = 0; bit < 5; bit++) {
                if ((i >> bit & 1) == 1) {
                    spelling.setCharAt(bit, Character.toUpperCase(spelling.charAt(bit)));
                }
            }
            one.add(spelling.toString());
        }
        assertThat(one.spellings("abcde")).hasSize(NamesByCase.SPELLINGS_MAX).doesNotHaveDuplicates();
    }
}
