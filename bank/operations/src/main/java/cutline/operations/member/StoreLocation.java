package cutline.operations.member;

/**
 * Where a member keeps its state, for messages to its user.
 *
 * @param howToStartOver the step that deletes the state of all members, once they have stopped
 */
public record StoreLocation(String name, String howToStartOver) {}
