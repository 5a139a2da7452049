// SPDX-License-Identifier: Apache-2.0
/** Reads the YAML files that users write. Not part of the public API; needs SnakeYAML, an optional dependency. */
@NullMarked
package io.tagbahn.text.yaml;

import org.jspecify.annotations.NullMarked;
