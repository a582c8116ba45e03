# Starts the JVM for both programs, in a clone and in a release archive.
#
# lib  the directory with the program's jars and a copy of this file

lib=$(CDPATH='' cd -P "$lib" && pwd)
find_jdk_tool=java
. "$lib/find-jdk.sh"

# Without ExitOnOutOfMemoryError, a process that runs out of memory might hang. Without -Xlog, the JVM
# would print its warnings among our results.
defaults="--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -XX:+ExitOnOutOfMemoryError
  -XX:+UseCompactObjectHeaders -XX:+UseSerialGC -Xlog:all=off:stdout -Xlog:all=warning:stderr"
user_options="${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${CUTLINE_JAVA_OPTS:-} ${_JAVA_OPTIONS:-}"

# Succeeds if the default $1 would override one of the user's options. The JVM even refuses to start
# with two collectors.
clashes() {
  name=${1#-XX:[+-]}
  for theirs in $user_options; do
    case $theirs in
      --enable-native-access* | -Xlog:*:file=*) ;; # These add up.
      *-XX:+Use*GC | -XX:+AggressiveHeap) [ "$name" != UseSerialGC ] || return 0 ;;
      @* | -XX:VMOptionsFile* | -XX:Flags*) [ "${1%%:*}" != -XX ] || return 0 ;; # A file may contain any of them.
      -Xlog* | -verbose*) [ "${name%%:*}" != -Xlog ] || return 0 ;;
      *"${name%%=*}"*) return 0 ;;
    esac
  done
  return 1
}

# launch ARGUMENT...: replaces this process with `java ARGUMENT...`.
launch() {
  set -f # The options are split at blanks, but not expanded as patterns.
  options=
  for option in $defaults; do clashes "$option" || options="$options $option"; done
  # shellcheck disable=SC2086
  exec "$JAVA_HOME/bin/java" $options ${CUTLINE_JAVA_OPTS:-} "$@"
}
