# Runs Cutline's jar, and builds it first if it is missing or outdated. Sourced by the launchers.
#
# root  the directory that contains the launchers

# Builds the jar. If several launchers start together, one builds and the others wait.
launch_build() (
  find_jdk_tool=javac
  . "$root/.mvn/find-jdk.sh"
  if ! mkdir -p "$root/cli/target" || ! [ -w "$root/cli/target" ]; then
    echo "${0##*/}: Cutline must be built first, but you can't write to $root/cli/target: run this command once as a user who can" >&2
    exit 70
  fi
  exec 9>"$root/cli/target/.build.lock"
  "$JAVA_HOME/bin/java" -XX:TieredStopAtLevel=1 --enable-native-access=ALL-UNNAMED \
    "$root/.mvn/LockStandardInput.java" <&9
  ! sh "$root/.mvn/sources.sh" are-built || exit 0

  cd "$root"
  if [ -f "$launch_jar" ]; then
    echo "Rebuilding Cutline, because its sources have changed ..." >&2
  else
    echo "Building Cutline (first use; downloads about 195 MB, then takes a minute or two) ..." >&2
  fi
  # Only people who change Cutline need tests and warnings.
  {
    ./mvnw -B -Dmaven.test.skip package -pl cli -am 2>&1 </dev/null
    echo "exit $?"
  } | {
    files=0
    output=
    unreachable=
    while IFS= read -r line; do
      case $line in
        *" Downloaded from "*)
          files=$((files + 1))
          [ $((files % 25)) -ne 0 ] || echo "  $files files downloaded"
          ;;
        "exit 0") exit 0 ;;
        "exit "*) break ;;
        "[INFO]"* | "[WARNING]"* | "") ;;
        # The first message is Maven's, and the others come from mvnw, which downloads Maven.
        *"Could not transfer "* | *"Failed to fetch "* | *" java.net."*Exception*)
          unreachable=${unreachable:-${line##*Could not transfer }}
          ;;
        *) output="$output$line
" ;;
      esac
    done
    if [ -n "$unreachable" ]; then
      echo "${0##*/}: a download failed: $unreachable"
      echo "Check your network. Behind a proxy, Maven needs its own settings: see docs/use/platforms.md#behind-a-proxy"
      exit 4
    fi
    printf '%s' "$output"
    echo "${0##*/}: Cutline could not be built; see the output above"
    exit 70
  } >&2
)

# Sets JAVA_HOME and launch_jar. $1 is the JDK's program that is needed.
launch_prepare() {
  find_jdk_tool=$1
  . "$root/.mvn/find-jdk.sh"

  if [ -f "$root/pom.xml" ]; then
    launch_jar=$root/cli/target/cutline.jar
    sh "$root/.mvn/sources.sh" are-built || launch_build
  else
    launch_jar=$root/cutline.jar # the release archive
  fi
}

# launch ARGUMENT...: replaces this process with `java -jar cutline.jar ARGUMENT...`.
launch() {
  launch_prepare java
  # Long-running commands use the optimizing compiler. Their files hold a bank's state, so only this
  # user may read them. All other commands start faster with the quick compiler (docs/internals/benchmarks.md).
  case ${1:-} in
    branch | controller | client | demo | simulate) umask 077 ;;
    *) launch_compiler=-XX:TieredStopAtLevel=1 ;;
  esac
  launch_java -jar "$launch_jar" "$@"
}

# launch_tool MODULE CLASS ARGUMENT...: runs a program that uses Cutline's jar, but isn't part of it.
# Compiles the module with javac, because Maven would replace Cutline's jar too.
launch_tool() {
  launch_prepare javac
  launch_classes=$root/$1/target/launcher
  if ! cmp -s "$root/cli/target/source-checksum" "$launch_classes/source-checksum"; then
    rm -rf "$launch_classes"
    find "$root/$1/src/main/java" -name '*.java' \
      -exec "$JAVA_HOME/bin/javac" -nowarn -cp "$launch_jar" -d "$launch_classes" {} +
    # There is no checksum if a file was edited during the build.
    cp "$root/cli/target/source-checksum" "$launch_classes" 2>/dev/null || true
  fi
  shift
  umask 077
  launch_java -cp "$launch_jar:$launch_classes" "$@"
}

launch_java() {
  set -f # CUTLINE_JAVA_OPTS is split at blanks, but not expanded as patterns.
  launch_opts="${launch_compiler:-} ${CUTLINE_JAVA_OPTS:-}"
  case $launch_opts in
    *-XX:+Use*GC*) ;; # the user has chosen a collector
    *) launch_opts="-XX:+UseSerialGC $launch_opts" ;;
  esac
  # Loaded and linked classes, for a faster start. The build may have failed to create this file.
  launch_cache=$root/cli/target/cutline.aot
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
