// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.watch;

import io.tagbahn.server.inference.MeaningSince;
import java.util.regex.Pattern;

/**
 * Carries a watch's {@link MeaningSince} in its tokens, so that any node can continue the watch. A token ends in {@code .~VERSION} only if
 * the watch began after one of its terms had lost its concept. The {@link WatchHub} sees tokens without that ending.
 */
public final class MeaningTokens {
    private static final String MARK = ".~";

    /** Twelve digits cannot overflow a long. */
    private static final Pattern VERSION = Pattern.compile("[0-9a-z]{1,12}");

    private MeaningTokens() {}

    /** Returns the changes that the watch with this token outlives. */
    public static MeaningSince since(String token) {
        int mark = token.lastIndexOf(MARK);
        String version = mark < 0 ? "" : token.substring(mark + MARK.length());
        return mark >= 0 && VERSION.matcher(version).matches()
                ? new MeaningSince(Long.parseLong(version, Character.MAX_RADIX))
                : MeaningSince.EVER;
    }

    /** Returns a token without its ending. */
    public static String unmarked(String token) {
        int mark = token.lastIndexOf(MARK);
        return mark < 0 ? token : token.substring(0, mark);
    }

    /** Adds the ending to the tokens in an update. */
    public static WatchHub.Update marked(WatchHub.Update update, MeaningSince since) {
        if (since.equals(MeaningSince.EVER)) {
            return update;
        }
        String ending = MARK + Long.toString(since.version(), Character.MAX_RADIX);
        return new WatchHub.Update(
                update.token() + ending, update.answer(), update.change().map(change -> {
                    Delta delta = change.delta();
                    return new WatchHub.Change(
                            new Delta(delta.base() + ending, delta.baseRows(), delta.ranges(), delta.removed()),
                            change.rows());
                }));
    }
}
