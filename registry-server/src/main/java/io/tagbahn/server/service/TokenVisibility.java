// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service;

import io.tagbahn.model.Instance;
import io.tagbahn.server.access.Principal;
import io.tagbahn.server.inference.Visibility;
import org.jspecify.annotations.Nullable;

/** What a limited token may see. Tokens with equal limits see the same. */
final class TokenVisibility implements Visibility {

    private final RequestGuard guard;
    private final Principal caller;

    private TokenVisibility(RequestGuard guard, Principal caller) {
        this.guard = guard;
        this.caller = caller;
    }

    static Visibility of(RequestGuard guard, Principal caller) {
        return caller.isUnlimited() ? ALL : new TokenVisibility(guard, caller);
    }

    @Override
    public boolean allows(String tag, Instance instance) {
        return guard.mayReadMatch(caller, tag, instance);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TokenVisibility that && caller.limits().equals(that.caller.limits());
    }

    @Override
    public int hashCode() {
        return caller.limits().hashCode();
    }
}
