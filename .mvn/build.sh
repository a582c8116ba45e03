# Builds Cutline if it is missing or outdated. Sourced by the launchers in a clone.
#
# root  the directory that contains the launchers

root=$(CDPATH='' cd -P "$root" && pwd)
launch_jar=$root/cli/target/lib/cutline.jar
cache=$root/cli/target/start-up
. "$root/cli/src/launcher/cache.sh"
. "$root/cli/src/launcher/launch.sh"

# If several launchers start together, one builds and the others wait.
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
    echo "Building Cutline (first use; with the downloads, this takes a minute or two) ..." >&2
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

# Sets JAVA_HOME, and builds if necessary. $1 is the JDK's program that is needed.
launch_prepare() {
  find_jdk_tool=$1
  . "$root/.mvn/find-jdk.sh"
  sh "$root/.mvn/sources.sh" are-built || launch_build
}

# launch_tool MODULE CLASS ARGUMENT...: runs a program that uses Cutline's jars, but isn't in them.
# Compiles the module with javac, because Maven would replace Cutline's jars too.
# The jars lack the library's API, so javac also compiles the API classes that the module uses.
launch_tool() {
  launch_prepare javac
  launch_classes=$root/$1/target/launcher
  if ! cmp -s "$root/cli/target/source-checksum" "$launch_classes/source-checksum"; then
    rm -rf "$launch_classes"
    find "$root/$1/src/main/java" -name '*.java' \
      -exec "$JAVA_HOME/bin/javac" -nowarn -cp "$launch_jar:$root/library/api/src/main/java" -d "$launch_classes" {} +
    # There is no checksum if a file was edited during the build.
    cp "$root/cli/target/source-checksum" "$launch_classes" 2>/dev/null || true
  fi
  shift
  umask 077
  launch_java "$launch_jar:$launch_classes" "$@"
}
