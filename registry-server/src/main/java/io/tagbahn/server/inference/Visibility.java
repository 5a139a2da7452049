// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference;

import io.tagbahn.model.Instance;

/** Decides which matches a caller may see. Watches whose visibilities are equal share their results. */
public interface Visibility {

    Visibility ALL = (tag, instance) -> true;

    boolean allows(String tag, Instance instance);
}
