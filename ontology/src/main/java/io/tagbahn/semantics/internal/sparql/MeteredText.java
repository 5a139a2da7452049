// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

/** A string that charges every access to the budget, so that catastrophic regex backtracking is aborted. */
final class MeteredText implements CharSequence {

    private final String text;
    private final Budget budget;
    private long steps;

    MeteredText(String text, Budget budget) {
        this.text = text;
        this.budget = budget;
    }

    @Override
    public int length() {
        budget.matchStep(++steps); // see Checkpoints
        return text.length();
    }

    @Override
    public char charAt(int index) {
        budget.matchStep(++steps);
        return text.charAt(index);
    }

    @Override
    public CharSequence subSequence(int start, int end) {
        return text.substring(start, end);
    }

    @Override
    public String toString() {
        return text;
    }
}
