// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

/**
 * How to upload or remove an ontology.
 *
 * @param dryRun report the impact without changing anything
 * @param ifSafe refuse the change unless its impact is {@linkplain OntologyImpact#isSafe safe}
 */
public record ChangeOptions(boolean dryRun, boolean ifSafe) {

    public static final ChangeOptions APPLY = new ChangeOptions(false, false);
    public static final ChangeOptions DRY_RUN = new ChangeOptions(true, false);
    public static final ChangeOptions IF_SAFE = new ChangeOptions(false, true);

    /** Returns whether a change with this impact is refused. */
    public boolean refuses(OntologyImpact impact) {
        return ifSafe && !impact.isSafe();
    }
}
