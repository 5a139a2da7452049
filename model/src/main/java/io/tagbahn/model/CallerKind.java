// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import io.tagbahn.annotation.Internal;

/**
 * How a call got its caller's name. Like the name, it is a claim.
 *
 * @hidden
 */
@Internal
public enum CallerKind {
    /** A program that was given its name, if it has one. Calls with the same name share a quota. */
    CONFIGURED,
    /** A program whose library chose the name. Quotas ignore it, because all instances of a service have the same. */
    AUTOMATIC,
    /** A person at the command line or the console. Quotas ignore the name, and nothing depends on the lookups. */
    PERSON
}
