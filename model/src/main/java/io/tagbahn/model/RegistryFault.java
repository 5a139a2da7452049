// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

/** The registry had an internal error, or sent a response that cannot be decoded. */
public final class RegistryFault extends RegistryException {

    private final boolean unknownMethod;

    public RegistryFault(String message) {
        super(message);
        this.unknownMethod = false;
    }

    public RegistryFault(String message, Throwable cause) {
        this(message, cause, false);
    }

    private RegistryFault(String message, Throwable cause, boolean unknownMethod) {
        super(message, cause);
        this.unknownMethod = unknownMethod;
    }

    /** Returns the fault for a call to a method that the node does not have. */
    public static RegistryFault unknownMethod(String message, Throwable cause) {
        return new RegistryFault(message, cause, true);
    }

    /** Returns true if the node lacks the method because it runs an earlier release, and false for any other fault. */
    public boolean isUnknownMethod() {
        return unknownMethod;
    }
}
