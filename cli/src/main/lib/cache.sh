# The start-up cache: the classes that a training run has loaded and linked (JEP 483). It contains
# code, so it lives beside the jars, where only their owner can change it. Source launch.sh first.

# Prints the name that the cache $1 must have. The JVM would crash on a damaged cache, and some versions
# would run the old code in a stale one. So the name is a checksum of the cache, the JDK, these scripts
# and the jars. The dependencies are too large to read, so their names and sizes must do.
cache_name() (
  cd "$lib"
  sum=$({ cksum <"$1"; cat "$JAVA_HOME/release" launch.sh cache.sh cutline*.jar; wc -c ./*.jar | sed '$d'; } | cksum)
  echo "start-up-${sum%% *}.aot"
)

# Sets cache to the cache's path, and fails if there is no valid one.
find_cache() {
  for cache in "$lib"/start-up-*.aot; do
    [ ! -r "$cache" ] || [ "${cache##*/}" != "$(cache_name "$cache")" ] || return 0
  done
  return 1
}

# launch_with_cache ARGUMENT...: like launch, with the cache unless the user's options may rule it out.
launch_with_cache() {
  case " $user_options" in *-Xshare* | *-XX:Shared* | *-XX:AOT* | *-XX:ArchiveClasses* | *" @"* | *OptionsFile*) launch "$@" ;; esac
  find_cache || launch "$@"
  # If the JVM can't use the cache, such as with a debugger, it need not say so.
  launch -XX:AOTCache="$cache" '-Xlog:aot*=off,cds*=off' '-Xlog:aot*=off,cds*=off:stderr' "$@"
}

# Runs the training, and exits.
create_cache() {
  work=$(mktemp -d "$lib/training.XXXXXX" 2>/dev/null) ||
    { echo "cutline: you can't write to $lib: run this command as a user who can" >&2; exit 5; }
  trap 'rm -rf "$work"' EXIT
  trap 'exit 130' HUP INT TERM
  cd "$work"
  # The training must neither use the user's settings nor show up among their banks. Adapters are
  # machine code, which would crash on other processors that share this directory. The training's
  # profiles would mislead the compiler, and make snapshots slower for as long as a branch runs.
  # shellcheck disable=SC2086
  env -i LC_ALL="${LC_ALL:-${LC_CTYPE:-${LANG:-}}}" CUTLINE_KEY="$work/key" CUTLINE_RUNTIME_DIR="$work/banks" \
    "$JAVA_HOME/bin/java" $defaults -XX:TieredStopAtLevel=1 -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching \
    -XX:-AOTRecordTraining -XX:AOTCacheOutput=new.aot -cp "$lib/cutline.jar" cutline.cli.StartUpTraining >log 2>&1 &&
    [ -s new.aot ] ||
    { tail log >&2; echo "cutline: the start-up cache could not be created, so branches start more slowly" >&2; exit 5; }
  chmod 644 new.aot
  rm -f "$lib"/start-up-*.aot
  cache=$lib/$(cache_name "$work/new.aot")
  mv -f new.aot "$cache"
  echo "Created $cache."
  exit
}
