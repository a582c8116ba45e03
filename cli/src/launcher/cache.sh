# The start-up cache: the classes that a training run has loaded and linked (JEP 483). It fits only
# one JDK and one set of jars. Cutline also works without it. Sourced together with launch.sh.
#
# cache  the cache's directory; empty for none. Anyone who can write there can change Cutline's code.

# All processes map the cache to the same address, so that they can share its memory. It holds no
# machine code, because machines with different processors may share a home directory, and no
# profiles, which only keep the compiler busy. A JDK without these flags never gets a cache.
cache_flags="-XX:+UnlockDiagnosticVMOptions -XX:ArchiveRelocationMode=0 -XX:-AOTAdapterCaching -XX:-AOTRecordTraining"

# cache_find COMMAND: sets cache_file, and fails if that file can't be used. In that case, a bank's
# commands rebuild the cache in the background. Other commands must leave no process behind.
cache_find() {
  case $cache in '' | *:*) return 1 ;; esac # A class path can't contain a colon.
  case "${CUTLINE_JAVA_OPTS:-} ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-}" in
    *-Xshare* | *-XX:Shared* | *-XX:AOT*) return 1 ;; # The user has chosen a cache, or none.
  esac
  cache_file=$cache/commands.aot
  [ "$1" != branch ] || cache_file=$cache/branch.aot
  ! cache_is_intact 2>/dev/null || return 0
  case $1 in
    branch | controller | client | demo) (
      exec </dev/null >/dev/null 2>&1 3>&- 4>&- 5>&- 6>&- 7>&- 8>&- 9>&- # Hold nobody's pipe or lock.
      if cache_lock; then cache_train "nice -n 19" & fi
    ) ;;
  esac
  return 1
}

# The JVM would crash on a damaged cache, and some versions would run the old code in a stale one.
cache_is_intact() {
  for cache_jar in "${launch_jar%/*}"/*.jar; do
    [ ! "$cache_jar" -nt "$cache_file" ] || return 1
  done
  [ -f "$cache_file" ] && [ "$(cache_checksums "$cache/picocli.jar" "$cache_file")" = "$(cat "$cache_file.sums")" ]
}

# Prints the checksums of what the cache is made from, and then those of the given files. The
# dependencies are too large for that, so their names and sizes must do.
cache_checksums() {
  cksum <"$JAVA_HOME/release" && wc -c "${launch_jar%/*}"/*.jar | sed '$d' && cksum "${launch_jar%.jar}"*.jar "$@"
}

# Enters a new directory, which is also the lock. It stays after a failure, so there is at most one
# failed attempt per hour.
cache_lock() {
  attempt=$cache/attempt-$(date -u +%Y%m%d%H)
  mkdir -p "$cache" && mkdir "$attempt" && cd "$attempt"
}

# cache_train PREFIX: builds the cache, after cache_lock. Runs each JVM with the prefix.
cache_train() (
  trap '' HUP
  trap 'rm -rf "${attempt:?}"/*' EXIT
  prefix=$1
  for old in "$cache"/attempt-*; do [ "$old" = "$attempt" ] || rm -rf "$old"; done
  exec >"$cache/training.log" 2>&1
  sources=$(cache_checksums) &&
    cache_java -cp "$launch_jar" cutline.cli.CacheablePicocli picocli.jar &&
    mv -f picocli.jar "$cache" &&
    cache_java -cp "$cache/picocli.jar:$launch_jar" -XX:AOTCacheOutput=commands.aot \
      cutline.cli.StartUpTraining -XX:AOTCacheOutput=branch.aot &&
    cache_publish branch.aot && cache_publish commands.aot && rm -rf "$attempt"
)

# The training must neither use the user's settings nor show up among their banks.
cache_java() {
  # shellcheck disable=SC2086
  $prefix env -i PATH="$PATH" LC_ALL="${LC_ALL:-${LC_CTYPE:-${LANG:-}}}" CUTLINE_KEY="$attempt/key" CUTLINE_RUNTIME_DIR="$attempt/banks" \
    "$JAVA_HOME/bin/java" $launch_flags $cache_flags -XX:+UseSerialGC -XX:TieredStopAtLevel=1 "$@"
}

cache_publish() {
  cache_file=$cache/$1
  [ -s "$1" ] && mv -f "$1" "$cache_file" &&
    { printf '%s\n' "$sources" && cksum "$cache/picocli.jar" "$cache_file"; } >"$cache_file.sums" &&
    cache_is_intact
}

# Prints this user's directory for the cache of these jars, unless another user could change it.
cache_of_user() (
  umask 077
  base=${XDG_CACHE_HOME:-${HOME:?}/.cache}
  # With sudo, the home directory may be another user's.
  case $base in /*) [ -O "$base" ] || { [ -O "${base%/*}" ] && mkdir -p "$base"; } || exit ;; *) exit 1 ;; esac
  directory=$base/cutline${launch_jar%/*}
  { [ -d "$directory" ] || mkdir -p "$directory"; } && cd -P "$directory" && [ -O . ] || exit
  set -- /
  for file in ./*; do [ ! -e "$file" ] || set -- "$@" "$file"; done
  directory=$PWD
  while [ -n "$directory" ]; do
    set -- "$@" "$directory"
    directory=${directory%/*}
  done
  # Others may write to a parent such as /tmp, if its sticky bit keeps them from replacing our files.
  unsafe=$(find . "$@" -prune \( -type l -o ! -user "$(id -u)" ! -user 0 -o \
    \( -perm -020 -o -perm -002 \) \( -name . -o ! -perm -1000 \) \) -print) &&
    [ -z "$unsafe" ] && printf '%s\n' "$PWD"
)
