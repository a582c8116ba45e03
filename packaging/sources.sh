# checksum MODULE...: prints a checksum of all that these modules are built from. Call it in the
# repository's root. Editors' temporary files don't count.
checksum() { find_sources "$*" -exec cksum {} + | LC_ALL=C sort | cksum; }

# find_sources MODULES EXPRESSION...
find_sources() (
  paths="pom.xml */pom.xml */*/pom.xml .mvn/find-jdk.sh packaging/*.sh"
  for module in $1; do
    paths="$paths $module/pom.xml $module/src/main"
    [ "$module" != bank/console ] || paths="$paths teaching/lessons"
  done
  shift
  # shellcheck disable=SC2086
  find -L $paths -type f ! -name '[.#]*' ! -name '*~' "$@" 2>/dev/null
)
