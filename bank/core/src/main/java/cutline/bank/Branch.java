package cutline.bank;

import cutline.bank.domain.BranchState;
import cutline.bank.domain.Transfer;
import cutline.bank.wire.InitBranch;
import cutline.bank.wire.Refused;
import cutline.bank.wire.Reply;
import cutline.bank.wire.Request;
import cutline.bank.wire.SavedBranch;
import cutline.bank.wire.Status;
import cutline.runtime.ChannelOrderException;
import cutline.runtime.MalformedException;
import cutline.runtime.Store;
import cutline.runtime.Transport;
import cutline.runtime.Untrusted;
import cutline.runtime.node.ControlConnection;
import cutline.runtime.node.Endpoint;
import cutline.runtime.node.NodeAccess;
import cutline.runtime.node.StoredProcess;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A branch's process. It waits until a controller makes it part of a bank, and belongs to that bank
 * from then on.
 */
public final class Branch implements AutoCloseable {

  private static final String SAVED = "branch";

  private final String name;
  private final MemberEnvironment environment;
  private final Endpoint endpoint;
  private @Nullable MemberNode running;
  private final @Nullable String only;

  private Branch(String name, MemberEnvironment environment, @Nullable String only) {
    this.name = name;
    this.only = only;
    this.environment = environment;
    this.endpoint =
        new Endpoint(new Permissions(name, environment.log(), environment.clock(), new Requests()));
  }

  /**
   * Resumes a branch from its store. If the store is empty, the branch waits for a controller.
   *
   * @param only the id of the one bank that the branch may join, or {@code null} for any bank
   */
  public static Branch start(
      String name, MemberEnvironment environment, @Nullable String only)
      throws Store.StoreException {
    Branch server = new Branch(name, environment, only);
    Optional<byte[]> saved = StoredProcess.storedValue(environment.store(), SAVED);
    if (saved.isPresent()) {
      server.recover(saved.get());
    }
    return server;
  }

  private void recover(byte[] saved) throws Store.StoreException {
    SavedBranch previous;
    BankDefinition bank;
    try {
      previous = Untrusted.parse(SavedBranch.parser(), saved);
      bank = BankDefinition.of(previous.getBank());
    } catch (MalformedException e) {
      throw new Store.StoreException(
          "the branch's saved settings are corrupt: " + e.getMessage(), e);
    }
    if (!previous.getBank().getYou().equals(name)) {
      throw new Store.StoreException(
          "it belongs to branch %s, not %s".formatted(previous.getBank().getYou(), name));
    }
    if (bank.order() != environment.order()) {
      throw new ChannelOrderException(bank.order());
    }
    if (isForbidden(bank)) {
      throw new Store.StoreException("it belongs to bank %s, not %s".formatted(bank.id(), only));
    }
    MemberNode process = new MemberNode(name, bank, environment);
    process.node.post(access -> {
      if (previous.getStarted()) {
        process.startTransfers();
      }
      access.afterCommit(() -> environment.log().recovered(bank, process.branch.balance()));
    });
    running = process;
    process.start(endpoint);
  }

  private boolean isForbidden(BankDefinition bank) {
    return only != null && !only.equals(bank.id());
  }

  public Transport.Acceptor acceptor() {
    return endpoint;
  }

  private final class Requests implements Permissions.Requests {

    @Override
    public void answer(ControlConnection connection, Request request) throws MalformedException {
      MemberNode branch = running();
      if (request.hasInitBranch()) {
        init(connection, request.getInitBranch());
      } else if (branch != null) {
        requests(branch).answer(connection, request);
      } else if (request.hasInquiry()) {
        Status.Builder fresh = Status.newBuilder().setName(name).setPhase(Status.Phase.FRESH);
        BankMessages.send(connection, Reply.newBuilder().setStatus(fresh).build());
      } else {
        refuse(
            connection,
            Refused.Code.NOT_READY,
            name + " is not part of a bank yet",
            Permissions.subject(request));
      }
    }

    @Override
    public void closed(ControlConnection connection) {
      MemberNode branch = running();
      if (branch != null) {
        branch.observers().closed(connection);
      }
    }
  }

  private static void refuse(ControlConnection connection, Refused.Code code, String reason, String subject) {
    BankMessages.send(connection, BankMessages.refused(code, reason, subject));
  }

  private RequestHandler requests(MemberNode branch) {
    return new RequestHandler(branch, access -> save(access, branch));
  }

  private void init(ControlConnection connection, InitBranch request) throws MalformedException {
    if (!request.getYou().equals(name)) {
      String reason = "this is branch %s, not %s".formatted(name, request.getYou());
      refuse(connection, Refused.Code.OTHER_NAME, reason, "");
      return;
    }
    MemberNode branch;
    BankDefinition bank;
    try {
      bank = BankDefinition.of(request);
      if (bank.order() != environment.order()) {
        String reason =
            "its channels use a different message order from the rest of the bank; start all"
                + " branches, and the controller, with the same --transport";
        refuse(connection, Refused.Code.OTHER_BANK, reason, "");
        return;
      }
      if (!isRunning() && isForbidden(bank)) {
        String reason =
            "%s may only join bank %s, not %s: for a new bank, start it without ./branch --bank-id"
                .formatted(name, only, bank.id());
        refuse(connection, Refused.Code.OTHER_BANK, reason, "");
        return;
      }
      branch = runningAsIn(bank);
    } catch (MalformedException | Store.StoreException e) {
      refuse(connection, Refused.Code.INVALID, String.valueOf(e.getMessage()), "");
      return;
    }
    Optional<String> difference = branch.bank().difference(bank);
    if (difference.isPresent()) {
      refuse(connection, Refused.Code.OTHER_BANK, BankMessages.otherBank(difference.get(), bank), "");
      return;
    }
    if (branch.bank().id().equals(bank.id())) {
      connection.ask(
          branch.node::post,
          request.getSerializedSize(),
          access -> updateAddresses(access, branch, bank));
    }
    requests(branch).answerStatus(connection);
  }

  private void updateAddresses(
      NodeAccess<BranchState, Transfer> access, MemberNode branch, BankDefinition listed) {
    BankDefinition before = branch.bank();
    BankDefinition after = before.withAddressesOf(listed);
    if (!after.equals(before)) {
      branch.useAddresses(after);
      save(access, branch);
      access.afterCommit(() -> environment.log().addressesChanged(before, after));
    }
  }

  private synchronized MemberNode runningAsIn(BankDefinition bank) throws Store.StoreException {
    MemberNode branch = running;
    if (branch == null) {
      MemberNode begun = new MemberNode(name, bank, environment);
      begun.node.post(access -> save(access, begun));
      running = begun;
      begun.start(endpoint);
      environment.log().joined(bank);
      return begun;
    }
    return branch;
  }

  private void save(NodeAccess<BranchState, Transfer> access, MemberNode branch) {
    access.store(
        SAVED,
        SavedBranch.newBuilder()
            .setBank(branch.bank().initBranch(name))
            .setStarted(branch.branch.isStarted())
            .build()
            .toByteArray());
  }

  private synchronized @Nullable MemberNode running() {
    return running;
  }

  public boolean isRunning() {
    return running() != null;
  }

  @Override
  public void close() {
    MemberNode branch = running();
    if (branch != null) {
      branch.close();
    }
  }

  /**
   * Returns the branch's final balance, or an empty value if the branch never joined a bank. Call
   * this method after {@link #close}.
   */
  public OptionalLong lastBalance() {
    MemberNode branch = running();
    return branch == null ? OptionalLong.empty() : OptionalLong.of(branch.balance());
  }
}
