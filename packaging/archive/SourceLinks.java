// The archive has no source code, so this program replaces the documents' links to it with paths.

static final Pattern LINK = Pattern.compile("\\[([^\\[\\]]+)]\\(([^)#:]+)(#[^)]*)?\\)");

void main(String[] arguments) throws IOException {
  Path archive = Path.of(arguments[0]);
  try (Stream<Path> files = Files.walk(archive)) {
    for (Path document : files.filter(file -> file.toString().endsWith(".md")).toList()) {
      Matcher links = LINK.matcher(Files.readString(document));
      Files.writeString(document, links.replaceAll(link -> replacement(archive, document, link)));
    }
  }
}

String replacement(Path archive, Path document, MatchResult link) {
  Path target = document.resolveSibling(link.group(2)).normalize();
  String path = archive.relativize(target).toString();
  return Files.exists(target) ? "$0" : "$1 (`" + path + "` in the source code)";
}
