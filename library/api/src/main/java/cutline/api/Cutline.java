package cutline.api;

/** The library's entry point, which creates {@link Node}s. */
public final class Cutline {

  private Cutline() {}

  /**
   * Returns a builder for a node. To start the node, call {@link NodeBuilder#start}.
   *
   * @param name the name under which other nodes can send messages to this node
   */
  public static <S, M, A extends Application<S, M>> NodeBuilder<S, M, A> node(
      String name, A application) {
    Dependencies.requireProtobuf();
    Dependencies.requireNetty();
    return new NodeBuilder<>(name, application);
  }
}
