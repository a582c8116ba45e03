# Starts the JVM for both programs, in a clone and in a release archive.
#
# lib  the directory with the program's jars and a copy of this file

lib=$(CDPATH='' cd -P "$lib" && pwd)
find_jdk_tool=java
. "$lib/find-jdk.sh"

# Without ExitOnOutOfMemoryError, a process that runs out of memory might hang.
defaults="--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow
  -XX:+ExitOnOutOfMemoryError -XX:+UseCompactObjectHeaders -XX:+UseSerialGC"
user_options="${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${CUTLINE_JAVA_OPTS:-} ${_JAVA_OPTIONS:-}"

# launch ARGUMENT...: replaces this process with `java ARGUMENT...`. Adds each default that the user
# hasn't set, because it would override theirs, and the JVM refuses to start with two collectors.
launch() {
  options=
  for option in $defaults; do
    name=${option#-XX:[+-]}
    case $name$user_options in
      UseSerialGC*-XX:+Use*GC* | UseSerialGC*@* | UseSerialGC*-XX:VMOptionsFile*) ;; # A file may name one.
      "$name"*"${name%%=*}"*) ;;
      *) options="$options $option" ;;
    esac
  done
  set -f # The options are split at blanks, but not expanded as patterns.
  # shellcheck disable=SC2086
  exec "$JAVA_HOME/bin/java" $options ${CUTLINE_JAVA_OPTS:-} "$@"
}
