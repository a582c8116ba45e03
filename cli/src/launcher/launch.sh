# Starts Cutline's JVM. Sourced by the launchers, both in a clone and in the release archive.
#
# JAVA_HOME   set by find-jdk.sh
# launch_jar  the path of cutline.jar, whose manifest names the other jars in its directory

# launch ARGUMENT...: replaces this process with `java -jar cutline.jar ARGUMENT...`.
launch() {
  # Long-running commands use the optimizing compiler. Their files hold a bank's state, so only this
  # user may read them. All other commands start faster with the quick compiler.
  case ${1:-} in
    branch | controller | client | demo | simulate) umask 077 ;;
    backup) ;; # Only the optimizing compiler uses the processor's instructions for SHA-256.
    *) launch_compiler=-XX:TieredStopAtLevel=1 ;;
  esac
  if [ -n "${CUTLINE_CLASSPATH:-}" ]; then # more jars, such as a login plug-in for Kafka
    launch_java -cp "$launch_jar:$CUTLINE_CLASSPATH" cutline.cli.Main "$@"
  fi
  launch_java -jar "$launch_jar" "$@"
}

launch_java() {
  set -f # CUTLINE_JAVA_OPTS is split at blanks, but not expanded as patterns.
  launch_opts="${launch_compiler:-} ${CUTLINE_JAVA_OPTS:-}"
  case $launch_opts in
    *-XX:+Use*GC*) ;; # the user has chosen a collector
    *) launch_opts="-XX:+UseSerialGC $launch_opts" ;;
  esac
  # Loaded and linked classes, for a faster start. They only fit one JDK, so the archive has none.
  launch_cache=${launch_jar%.jar}.aot
  # If the JVM can't use the cache, such as with a debugger, it must not print warnings about that.
  if [ "$launch_cache" -nt "$launch_jar" ]; then
    launch_opts="-Xlog:disable -Xlog:all=warning:stderr -Xlog:aot*=off:stderr $launch_opts"
    set -- -XX:AOTCache="$launch_cache" "$@"
  fi
  # Without ExitOnOutOfMemoryError, a process that runs out of memory might hang.
  # shellcheck disable=SC2086
  exec "$JAVA_HOME/bin/java" --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow \
    -XX:+ExitOnOutOfMemoryError -XX:+UseCompactObjectHeaders $launch_opts "$@"
}
