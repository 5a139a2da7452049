# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash disable=SC2034 # the scripts that source this file use its variables
#
# The places and functions that the scripts of this directory share.

root=$(realpath "$(dirname "${BASH_SOURCE[0]}")/../..")
cache=${XDG_CACHE_HOME:-$HOME/.cache}/tagbahn/docker
engine=$cache/engine
compose_version=5.5.1
compose=$cache/compose-$compose_version

fail() {
  echo "FAILED: $1" >&2
  exit 1
}

digest() {
  sha256sum | cut -c 1-12
}

jdk_home() {
  local javac=${JAVA_HOME:+$JAVA_HOME/bin/}javac
  javac=$(command -v "$javac") || fail "javac was not found. Install a JDK 25 or newer, or set JAVA_HOME to one."
  dirname "$(dirname "$(realpath "$javac")")"
}

# Runs a Git command on the files that .dockerignore leaves in the build context.
git_in_context() { # ARGUMENT...
  local pattern excluded=()
  while read -r pattern; do
    excluded+=(":(exclude,glob)$pattern" ":(exclude,glob)$pattern/**")
  done < <(grep '^[^#]' "$root/.dockerignore")
  git -C "$root" "$@" -- . "${excluded[@]}"
}

# Prints the files of the build context, each followed by a NUL. Git also lists the files that were deleted.
context_files() {
  local file
  git_in_context ls-files -z --cached --others --exclude-standard | sort -zu | while read -r -d '' file; do
    [ ! -f "$root/$file" ] || printf '%s\0' "$file"
  done
}

# The stand-in for the build image holds the JDK and the project's dependencies, so its name depends on both.
build_image_file() {
  local jdk key
  jdk=$(jdk_home) || exit
  key=$(cd "$root" && context_files | grep -zE '(^|/)pom\.xml$|^\.mvn/' | xargs -0 cat "$jdk/release" | digest)
  echo "$cache/jdk-$key.tar"
}

# Deletes all but the three most recently used files of a kind.
trim_cache() { # PREFIX
  find "$cache" -maxdepth 1 -name "$1-*.tar" -printf '%T@ %p\n' | sort -rn | tail -n +4 | cut -d ' ' -f 2- | xargs -r -d '\n' rm
}
