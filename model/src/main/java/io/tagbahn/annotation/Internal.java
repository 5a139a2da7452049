// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.annotation;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a type or member that is public only because another package of Tagbahn uses it. Applications should not use
 * it, and the Javadoc leaves it out. On a type, the annotation also covers the nested types.
 *
 * <p>An internal type that was released without this annotation keeps working. Any other may change or disappear in
 * the next release.
 */
@Documented
@Retention(RetentionPolicy.CLASS)
@Target({ElementType.TYPE, ElementType.CONSTRUCTOR, ElementType.METHOD, ElementType.FIELD})
public @interface Internal {}
