// SPDX-License-Identifier: Apache-2.0
@NullMarked
package io.tagbahn.server.service.registration;

import org.jspecify.annotations.NullMarked;
