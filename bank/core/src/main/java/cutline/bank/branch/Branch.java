package cutline.bank.branch;

import cutline.bank.config.BankDefinition;
import cutline.bank.domain.BranchState;
import cutline.bank.domain.Transfer;
import cutline.bank.member.MemberEnvironment;
import cutline.bank.member.MemberNode;
import cutline.bank.member.Permissions;
import cutline.bank.member.RequestHandler;
import cutline.bank.protocol.BankReplies;
import cutline.bank.protocol.BankRequests;
import cutline.bank.wire.InitBranch;
import cutline.bank.wire.Refused;
import cutline.bank.wire.Reply;
import cutline.bank.wire.Request;
import cutline.bank.wire.SavedBranch;
import cutline.bank.wire.Status;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.network.Transport;
import cutline.runtime.node.ControlConnection;
import cutline.runtime.node.Endpoint;
import cutline.runtime.node.NodeAccess;
import cutline.runtime.node.StoredProcess;
import cutline.runtime.store.ChannelOrderException;
import cutline.runtime.store.Store;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A branch: a member of a bank that a controller runs. This is what {@code ./branch} starts. It
 * waits until a controller makes it part of a bank, and belongs to that bank from then on, even
 * after a restart. The numbers B3 to B9 refer to docs/requirements.md.
 *
 * <p>Once it has joined, the branch runs in a {@link MemberNode}, as a client does.
 */
public final class Branch implements AutoCloseable {

  /** The key of the branch's {@code SavedBranch} in its store. */
  private static final String SAVED = "branch";

  private final String name;
  private final MemberEnvironment environment;
  private final Endpoint endpoint;

  /** {@code null} until the branch has joined a bank. */
  private @Nullable MemberNode joined;

  /**
   * Resumes a branch from its store. If the store is empty, the branch waits for a controller.
   *
   * @throws Store.StoreException if the store is damaged, or belongs to another branch
   */
  public static Branch start(String name, MemberEnvironment environment)
      throws Store.StoreException {
    return start(name, environment, false);
  }

  /**
   * Like {@link #start(String, MemberEnvironment)}. A branch that resumes in a paused bank must be
   * paused from its first step, because it would make transfers before a request could reach it.
   */
  public static Branch start(String name, MemberEnvironment environment, boolean isPaused)
      throws Store.StoreException {
    Branch branch = new Branch(name, environment);
    Optional<byte[]> saved = StoredProcess.storedValue(environment.store(), SAVED);
    if (saved.isPresent()) {
      branch.resume(saved.get(), isPaused);
    }
    return branch;
  }

  private Branch(String name, MemberEnvironment environment) {
    this.name = name;
    this.environment = environment;
    this.endpoint =
        new Endpoint(
            new Permissions(name, environment.listener(), environment.clock(), new Requests()));
  }

  /** What the branch does with each request of its controller. */
  private final class Requests implements Permissions.Handler {

    @Override
    public void answer(ControlConnection connection, Request request) throws MalformedException {
      MemberNode node = node();
      if (request.hasInitBranch()) {
        init(connection, request.getInitBranch());
      } else if (node == null) {
        answerWithoutBank(connection, request);
      } else if (request.hasStart()) {
        startTransfers(connection, node);
      } else {
        // B7 and B8: InitSnapshot. B9: RetrieveSnapshot. A client answers these in the same way.
        new RequestHandler(node).answer(connection, request);
      }
    }

    @Override
    public void closed(ControlConnection connection) {
      MemberNode node = node();
      if (node != null) {
        new RequestHandler(node).closed(connection);
      }
    }
  }

  /**
   * B3: joins the bank in the request, which has the opening balances and the list of all branches.
   * A branch that is already part of this bank only updates its peers' addresses and its pace.
   */
  private void init(ControlConnection connection, InitBranch request) throws MalformedException {
    if (!request.getYou().equals(name)) {
      String reason = "this is branch %s, not %s".formatted(name, request.getYou());
      refuse(connection, Refused.Code.OTHER_NAME, reason);
      return;
    }
    BankDefinition bank;
    MemberNode node;
    try {
      bank = BankRequests.bank(request);
      if (bank.order() != environment.order()) {
        String reason =
            "its channels use a different message order; all members need the same transport";
        refuse(connection, Refused.Code.OTHER_BANK, reason);
        return;
      }
      node = joinOnce(bank);
    } catch (MalformedException | Store.StoreException e) {
      refuse(connection, Refused.Code.INVALID, String.valueOf(e.getMessage()));
      return;
    }
    Optional<String> difference = node.bank().difference(bank);
    if (difference.isPresent()) {
      Refused.Builder refused =
          Refused.newBuilder()
              .setCode(Refused.Code.OTHER_BANK)
              .setReason(difference.get())
              .setStartOver(environment.listener().howToStartOver());
      BankReplies.send(connection, Reply.newBuilder().setRefused(refused).build());
      return;
    }
    if (node.bank().id().equals(bank.id())) {
      connection.ask(
          node::post, request.getSerializedSize(), access -> updateSettings(access, node, bank));
    }
    new RequestHandler(node).answerStatus(connection);
  }

  /** B5: starts the random transfers, which {@link BankApplication#tick} makes. */
  private void startTransfers(ControlConnection connection, MemberNode node)
      throws MalformedException {
    connection.ask(
        node::post,
        0,
        access -> {
          node.startTransfers();
          save(access, node);
        });
    new RequestHandler(node).answerStatus(connection);
  }

  private void answerWithoutBank(ControlConnection connection, Request request) {
    Status.Builder fresh = Status.newBuilder().setName(name).setPhase(Status.Phase.FRESH);
    String reason = name + " is not part of a bank yet";
    BankReplies.send(
        connection,
        request.hasInquiry()
            ? Reply.newBuilder().setStatus(fresh).build()
            : BankReplies.refused(Refused.Code.NOT_READY, reason, BankRequests.subject(request)));
  }

  private static void refuse(ControlConnection connection, Refused.Code code, String reason) {
    BankReplies.send(connection, BankReplies.refused(code, reason, ""));
  }

  /** If two controllers ask at once, the first one's bank wins. Returns the node in that bank. */
  private synchronized MemberNode joinOnce(BankDefinition bank) throws Store.StoreException {
    MemberNode existing = joined;
    if (existing != null) {
      return existing;
    }
    MemberNode node = new MemberNode(name, bank, environment);
    node.post(access -> save(access, node));
    node.start(endpoint);
    joined = node;
    environment.listener().joined(bank);
    return node;
  }

  private void updateSettings(
      NodeAccess<BranchState, Transfer> access, MemberNode node, BankDefinition listed) {
    BankDefinition before = node.bank();
    BankDefinition after = before.withSettingsOf(listed);
    if (!after.equals(before)) {
      node.useSettings(after);
      save(access, node);
      access.afterCommit(() -> environment.listener().settingsChanged(before, after));
    }
  }

  private void save(NodeAccess<BranchState, Transfer> access, MemberNode node) {
    access.store(
        SAVED,
        SavedBranch.newBuilder()
            .setBank(BankRequests.initBranch(node.bank(), name))
            .setStarted(node.application().isStarted())
            .build()
            .toByteArray());
  }

  private void resume(byte[] saved, boolean isPaused) throws Store.StoreException {
    SavedBranch previous;
    BankDefinition bank;
    try {
      previous = Untrusted.parse(SavedBranch.parser(), saved);
      bank = BankRequests.bank(previous.getBank());
    } catch (MalformedException e) {
      throw new Store.StoreException(
          "the branch's saved settings can't be used: " + e.getMessage(), e);
    }
    if (!previous.getBank().getYou().equals(name)) {
      throw new Store.StoreException(
          "it belongs to branch %s, not %s".formatted(previous.getBank().getYou(), name));
    }
    if (bank.order() != environment.order()) {
      throw new ChannelOrderException(bank.order());
    }
    MemberNode node = new MemberNode(name, bank, environment);
    node.post(access -> {
      node.application().pause(isPaused);
      if (previous.getStarted()) {
        node.startTransfers();
      }
      access.afterCommit(
          () -> environment.listener().recovered(bank, node.application().balance()));
    });
    joined = node;
    node.start(endpoint);
  }

  /** Returns the acceptor for this branch's port. */
  public Transport.Acceptor acceptor() {
    return endpoint;
  }

  private synchronized @Nullable MemberNode node() {
    return joined;
  }

  public boolean hasJoined() {
    return node() != null;
  }

  @Override
  public void close() {
    environment.store().stopWaiting();
    MemberNode node = node();
    if (node != null) {
      node.close();
    }
  }

  /** After {@link #close}, returns the balance in dollars; empty if the branch never had a bank. */
  public OptionalLong lastBalance() {
    MemberNode node = node();
    return node == null ? OptionalLong.empty() : OptionalLong.of(node.application().balance());
  }
}
