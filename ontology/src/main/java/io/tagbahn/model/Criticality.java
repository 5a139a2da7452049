// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

/** The priority of a call under overload. Earlier constants are shed first. */
public enum Criticality {
    SHEDDABLE,
    NORMAL,
    CRITICAL
}
