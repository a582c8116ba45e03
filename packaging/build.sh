# Builds a program if it is missing or outdated. Sourced by the launchers in a clone.
#
# root  the repository's root

root=$(CDPATH='' cd -P "$root" && pwd)
. "$root/packaging/sources.sh"

is_built() {
  [ -f "$1/target/built-from" ] && [ -d "$1/target/lib" ] &&
    { read -r sum && read -r modules; } <"$1/target/built-from" && [ "$sum" = "$(checksum "$modules")" ]
}

# build MODULE. If several launchers start together, one builds and the others wait.
build() (
  cd "$root"
  ! is_built "$1" || exit 0
  find_jdk_tool=javac
  . .mvn/find-jdk.sh
  if ! mkdir -p target 2>/dev/null || ! [ -w target ]; then
    echo "${0##*/}: Cutline must be built first, but you can't write to $root/target: run this command once as a user who can"
    exit 70
  fi
  exec 9>target/build.lock
  "$JAVA_HOME/bin/java" -XX:TieredStopAtLevel=1 --enable-native-access=ALL-UNNAMED packaging/LockStandardInput.java <&9
  ! is_built "$1" || exit 0

  if [ -d "$1/target/lib" ]; then
    echo "Rebuilding Cutline, because its sources have changed ..."
  else
    echo "Building Cutline (first use; with the downloads, this takes about a minute) ..."
  fi
  {
    ./mvnw -B -Dmaven.test.skip -Denforcer.skip package -pl "$1" -am 2>&1 </dev/null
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
  }
) >&2

# launch_tool MODULE CLASS ARGUMENT...: runs a program in verification. The bank's jars come first,
# so that the branches that it starts can use their start-up cache.
launch_tool() {
  build "$1"
  build cli
  lib=$root/cli/target/lib
  . "$lib/launch.sh"
  . "$lib/cache.sh"
  class_path="$lib/cutline.jar:$root/$1/target/lib/*"
  shift
  umask 077
  launch_with_cache -cp "$class_path" "$@"
}
