# The start-up cache: the classes that a training run has loaded and linked (JEP 483). It contains
# code, so it lives beside the jars, where only their owner can change it. Source launch.sh first.

# Some JVMs would run the old code in a stale cache. So the cache is named after the JDK and the jars
# that it was made from. The dependencies are too large to read, so their names and sizes must do.
cache=$(cd "$lib" && { cat "$JAVA_HOME/release" launch.sh cutline*.jar; wc -c ./*.jar | sed '$d'; } | cksum)
cache=$lib/start-up-${cache%% *}.aot

# launch_with_cache ARGUMENT...: like launch, with the cache if there is one.
launch_with_cache() {
  case $user_options in *-Xshare* | *-XX:Shared* | *-XX:AOT* | *-XX:ArchiveClasses*) launch "$@" ;; esac
  [ -r "$cache" ] || launch "$@"
  # Without VerifySharedSpaces, a damaged cache would crash the JVM. If the JVM can't use the cache,
  # it must not say so on standard output, among our results.
  launch -XX:AOTCache="$cache" -XX:+VerifySharedSpaces '-Xlog:aot*=off,cds*=off' "$@"
}

create_cache() (
  work=$(mktemp -d "$lib/training.XXXXXX" 2>/dev/null) ||
    { echo "cutline: you can't write to $lib: run this command as a user who can" >&2; exit 5; }
  trap 'rm -rf "$work"' EXIT
  trap 'exit 130' HUP INT TERM
  cd "$work"
  # The training must neither use the user's settings nor show up among their banks. Adapters are
  # machine code, which would crash on other processors that share this directory.
  # shellcheck disable=SC2086
  env -i LC_ALL="${LC_ALL:-${LC_CTYPE:-${LANG:-}}}" CUTLINE_KEY="$work/key" CUTLINE_RUNTIME_DIR="$work/banks" \
    "$JAVA_HOME/bin/java" $defaults -XX:TieredStopAtLevel=1 -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching \
    -XX:AOTCacheOutput=new.aot -cp "$lib/cutline.jar" cutline.cli.StartUpTraining >log 2>&1 && [ -s new.aot ] ||
    { tail log >&2; echo "cutline: the start-up cache could not be created, so commands start more slowly" >&2; exit 5; }
  chmod 644 new.aot
  rm -f "$lib"/start-up-*.aot
  mv -f new.aot "$cache"
  echo "Created $cache."
)
