# Sets JAVA_HOME to a Java that can build and run Cutline, or exits and says what to install.
#
# Sourced by `mvnw` and the launchers. Written in POSIX sh, with tools that both Linux and macOS have.
# The `release` file of each candidate states its version, so a JVM is started only as a last resort.
# Also sets a locale in which Java can read non-ASCII file names.
#
# find_jdk_tool  the program that is needed: javac (the default) to build, java to run
# find_jdk_root  a prefix for the system's directories, for tests

find_jdk_minimum=25
find_jdk_newest=0
find_jdk_found=none

# Succeeds if $1 is the home of a Java that is new enough and has the program. Otherwise, describes
# the newest unsuitable Java so far in find_jdk_found.
find_jdk_accepts() {
  [ -n "$1" ] && [ -x "$1/bin/java" ] && [ -r "$1/release" ] || return 1
  find_jdk_version=
  while IFS='=' read -r find_jdk_key find_jdk_value || [ -n "$find_jdk_key" ]; do
    if [ "$find_jdk_key" = JAVA_VERSION ]; then
      find_jdk_version=${find_jdk_value#\"}
      break
    fi
  done <"$1/release"
  find_jdk_version=${find_jdk_version#1.} # Java 8 calls itself 1.8.
  find_jdk_version=${find_jdk_version%%[!0-9]*}
  [ -n "$find_jdk_version" ] || return 1
  find_jdk_lack=
  if [ "$find_jdk_version" -ge "$find_jdk_minimum" ]; then
    [ ! -x "$1/bin/${find_jdk_tool:-javac}" ] || return 0
    find_jdk_lack=" without javac"
  fi
  if [ "$find_jdk_version" -gt "$find_jdk_newest" ]; then
    find_jdk_newest=$find_jdk_version
    find_jdk_found="Java $find_jdk_version$find_jdk_lack at $1"
  fi
  return 1
}

# The home of the Java whose program is on the PATH, with all symbolic links resolved.
find_jdk_on_path() {
  find_jdk_program=$(command -v "${find_jdk_tool:-javac}") || return 0
  find_jdk_program=$(readlink -f "$find_jdk_program" 2>/dev/null) || return 0
  find_jdk_bin=${find_jdk_program%/*}
  printf '%s\n' "${find_jdk_bin%/*}"
}

# The home reported by the `java` on the PATH, which may be a script that selects a Java (jenv, asdf,
# mise), or Apple's stub, which only prints an error.
find_jdk_reported() {
  java -XshowSettings:properties -version 2>&1 </dev/null | sed -n 's/^ *java\.home = //p'
}

find_jdk() {
  find_jdk_accepts "${JAVA_HOME:-}" && return 0
  find_jdk_user=${HOME:-/nonexistent}
  for find_jdk_candidate in \
    "$(find_jdk_on_path)" \
    "${find_jdk_root:-}"/usr/lib/jvm/* \
    "${find_jdk_root:-}"/Library/Java/JavaVirtualMachines/*/Contents/Home \
    "${find_jdk_root:-}"/opt/homebrew/opt/openjdk*/libexec/openjdk.jdk/Contents/Home \
    "${find_jdk_root:-}"/usr/local/opt/openjdk*/libexec/openjdk.jdk/Contents/Home \
    "$find_jdk_user"/Library/Java/JavaVirtualMachines/*/Contents/Home \
    "$find_jdk_user"/.sdkman/candidates/java/* \
    "$find_jdk_user"/.jdks/*; do
    if find_jdk_accepts "$find_jdk_candidate"; then
      JAVA_HOME=$find_jdk_candidate
      return 0
    fi
  done
  JAVA_HOME=$(find_jdk_reported)
  find_jdk_accepts "$JAVA_HOME"
}

# On Linux, Java uses the locale's encoding for file names, or ASCII if any part of the locale isn't
# installed. On macOS, file names are always UTF-8, even if the locale is C with US-ASCII.
case $(locale charmap 2>&1) in
  UTF-8 | US-ASCII) ;;
  *) export LC_ALL=C.UTF-8 ;;
esac

if find_jdk; then
  export JAVA_HOME
else
  case ${find_jdk_tool:-javac} in
    javac) find_jdk_what="a JDK" ;;
    *) find_jdk_what="Java" ;;
  esac
  echo "${0##*/}: needs $find_jdk_what $find_jdk_minimum or later, but found $find_jdk_found: run \`sudo apt install openjdk-$find_jdk_minimum-jdk\` (Debian 13, Ubuntu), get one from https://adoptium.net, or set JAVA_HOME" >&2
  exit 1
fi
