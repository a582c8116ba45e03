package cutline.simulation.explore;

final class Broken extends RuntimeException {

  private static final long serialVersionUID = 1L;

  Broken(String sentence) {
    super(sentence);
  }
}
