package cutline.chaos.standby;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.SocketFactory;

/** The JDBC driver's sockets in a {@link Teller}. They can freeze the process in mid-statement. */
public final class FreezingSockets extends SocketFactory {

  /** How many more bytes the process writes before it freezes. */
  static final AtomicLong BUDGET = new AtomicLong(Long.MAX_VALUE);

  @Override
  public Socket createSocket() {
    return new Socket() {
      @Override
      public OutputStream getOutputStream() throws IOException {
        return new FilterOutputStream(super.getOutputStream()) {
          @Override
          public void write(byte[] bytes, int offset, int length) throws IOException {
            out.write(bytes, offset, length);
            if (BUDGET.addAndGet(-length) < 0) {
              BUDGET.set(Long.MAX_VALUE);
              String stop = "kill -STOP " + ProcessHandle.current().pid();
              new ProcessBuilder("sh", "-c", stop).start().onExit().join();
            }
          }
        };
      }
    };
  }

  @Override
  public Socket createSocket(String host, int port) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress local, int localPort) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Socket createSocket(InetAddress host, int port) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) {
    throw new UnsupportedOperationException();
  }
}
