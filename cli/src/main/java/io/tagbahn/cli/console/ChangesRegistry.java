// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.console;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Marks a command that changes the registry. If a request gets no response, the error says that the change may still take effect. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface ChangesRegistry {}
