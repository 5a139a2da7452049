// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import io.tagbahn.annotation.Internal;

/**
 * The priority of a call under overload. Earlier constants are shed first.
 *
 * @hidden
 */
@Internal
public enum Criticality {
    SHEDDABLE,
    NORMAL,
    CRITICAL
}
