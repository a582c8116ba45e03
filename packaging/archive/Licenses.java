static final Pattern NOTICE = Pattern.compile("(?i).*(license|notice).*(?<!\\.class|/)");

/**
 * Usage: java Licenses.java LIB LICENSES. Copies the licenses and notices out of the jars in LIB.
 * Fails if a jar has no license, either inside it or in the table in LICENSES/README.txt.
 */
void main(String[] arguments) throws IOException {
  Path licenses = Path.of(arguments[1]);
  List<Path> unlicensed = new ArrayList<>();
  try (var jars = Files.newDirectoryStream(Path.of(arguments[0]), "*.jar")) {
    for (Path jar : jars) {
      if (!extract(jar, licenses.resolve(jar.getFileName().toString().replace(".jar", "")))) {
        unlicensed.add(jar.getFileName());
      }
    }
  }
  List<Path> files;
  try (var all = Files.walk(licenses.getParent())) {
    files = all.map(licenses::relativize).toList();
  }
  for (String line : Files.readAllLines(licenses.resolve("README.txt"))) {
    String[] row = line.split(" +");
    if (!line.startsWith("#")
        && Stream.of(row).skip(1).allMatch(text -> files.stream().anyMatch(glob(text)))) {
      unlicensed.removeIf(glob(row[0]));
    }
  }
  if (!unlicensed.isEmpty()) {
    System.err.printf(
        "No license for %s: add it to packaging/archive/licenses, and to README.txt there%n",
        unlicensed);
    System.exit(1);
  }
}

/** Returns whether the jar contains a license of its own. */
boolean extract(Path jar, Path directory) throws IOException {
  try (var zip = new ZipFile(jar.toFile())) {
    List<String> names =
        zip.stream().map(ZipEntry::getName).filter(NOTICE.asMatchPredicate()).toList();
    for (String name : names) {
      Path copy = directory.resolve(name);
      Files.createDirectories(copy.getParent());
      Files.copy(zip.getInputStream(zip.getEntry(name)), copy);
    }
    return names.stream().anyMatch(name -> name.matches("(META-INF/)?LICENSE(\\.\\w+)?"));
  }
}

Predicate<Path> glob(String pattern) {
  return FileSystems.getDefault().getPathMatcher("glob:" + pattern)::matches;
}
