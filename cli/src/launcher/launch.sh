# Starts Cutline's JVM. Sourced by the launchers, both in a clone and in the release archive.
#
# JAVA_HOME   set by find-jdk.sh
# launch_jar  the path of cutline.jar, whose manifest names the other jars in its directory
# cache       see cache.sh, which must be sourced too

# Without ExitOnOutOfMemoryError, a process that runs out of memory might hang.
launch_flags="--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow
  -XX:+ExitOnOutOfMemoryError -XX:+UseCompactObjectHeaders"
# By default, a new process spends more time compiling code than running it. Wait for 2,000 calls instead of 200.
launch_compiler="-XX:Tier3InvocationThreshold=2000 -XX:Tier3MinInvocationThreshold=1000 -XX:Tier3CompileThreshold=10000"

# launch ARGUMENT...: replaces this process with `cutline ARGUMENT...`.
launch() {
  # Long-running commands use the optimizing compiler. Their files hold a bank's state, so only this
  # user may read them. All other commands start faster with the quick compiler.
  case ${1:-} in
    branch | controller | client | demo | simulate) umask 077 ;;
    backup) ;; # Only the optimizing compiler uses the processor's instructions for SHA-256.
    *) launch_compiler=-XX:TieredStopAtLevel=1 ;;
  esac
  # CUTLINE_CLASSPATH names more jars, such as a login plug-in for Kafka.
  launch_java "$launch_jar${CUTLINE_CLASSPATH:+:$CUTLINE_CLASSPATH}" cutline.cli.Main "$@"
}

# launch_java CLASS_PATH CLASS ARGUMENT...
launch_java() {
  launch_path=$1
  shift
  launch_opts="$launch_compiler ${CUTLINE_JAVA_OPTS:-}"
  case $launch_opts in
    *-XX:+Use*GC*) ;; # the user has chosen a collector
    *) launch_opts="-XX:+UseSerialGC $launch_opts" ;;
  esac
  if cache_find "${2:-}"; then
    launch_path=$cache/picocli.jar:$launch_path
    # If the JVM can't use the cache, such as with a debugger, it must not print warnings about that.
    launch_opts="$cache_flags -Xlog:all=off:stdout -Xlog:all=warning:stderr -Xlog:aot*=off,cds*=off:stderr $launch_opts"
    set -- -XX:AOTCache="$cache_file" "$@"
  fi
  set -f # The options are split at blanks, but not expanded as patterns.
  # shellcheck disable=SC2086
  exec "$JAVA_HOME/bin/java" $launch_flags $launch_opts -cp "$launch_path" "$@"
}
