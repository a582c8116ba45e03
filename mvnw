#!/bin/sh
# Runs Apache's Maven Wrapper on a JDK that is new enough. Afterwards, lists the tests that were
# skipped because a program is missing.
root=$(dirname "$0")
. "$root/.mvn/find-jdk.sh"

# Without unzip, the wrapper would download a tar file, and compare it with the zip file's checksum.
# It calls `unzip [-q] FILE -d DIRECTORY`.
command -v unzip >/dev/null || unzip() (
  [ "$1" != -q ] || shift
  cd "$3" && "$JAVA_HOME/bin/jar" xf "$1" && find . -name mvn -exec chmod +x {} +
)

# The wrapper replaces the shell with Maven. A build without tests leaves the list alone, because a
# test may have started that build.
case $* in *-Dmaven.test.skip*) . "$root/.mvn/wrapper/mvnw" ;; esac

skipped=$root/target/skipped-tests.tsv # Written by cutline.testing.SkippedTests.
rm -f "$skipped"
(. "$root/.mvn/wrapper/mvnw")
status=$?
[ ! -f "$skipped" ] || sort -u "$skipped" | awk '
  { sub(/.*\./, "", $1); tests[$2] = tests[$2] " " $1 }
  END {
    print "\nSome tests were skipped. To run them, install these Debian packages:"
    for (name in tests) print "  " name ", for" tests[name]
  }'
exit "$status"
