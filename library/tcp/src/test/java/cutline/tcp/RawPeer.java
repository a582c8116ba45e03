package cutline.tcp;

import cutline.runtime.contract.End;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;

final class RawPeer implements AutoCloseable {

  static final byte[] PREFACE = {'C', 'U', 'T', 'L', 4};

  private final Socket socket = new Socket();

  RawPeer(InetSocketAddress server) throws IOException {
    socket.connect(server, (int) End.TIMEOUT.toMillis());
    socket.setSoTimeout((int) End.TIMEOUT.toMillis());
    socket.setTcpNoDelay(true);
  }

  static RawPeer greeted(InetSocketAddress server) throws IOException {
    RawPeer peer = new RawPeer(server);
    peer.write(PREFACE);
    peer.read(PREFACE.length);
    return peer;
  }

  RawPeer write(byte... bytes) throws IOException {
    socket.getOutputStream().write(bytes);
    return this;
  }

  RawPeer write(int... bytes) throws IOException {
    for (int next : bytes) {
      socket.getOutputStream().write(next);
    }
    return this;
  }

  RawPeer tryToWrite(byte... bytes) {
    try {
      write(bytes);
    } catch (IOException e) {
      // The server has closed the connection.
    }
    return this;
  }

  byte[] read(int count) throws IOException {
    return socket.getInputStream().readNBytes(count);
  }

  void awaitClosed() throws IOException {
    try {
      socket.getInputStream().readAllBytes();
    } catch (SocketTimeoutException e) {
      throw new AssertionError("the connection stays open", e);
    } catch (IOException e) {
      // The server may end the connection with a reset.
    }
  }

  void hangUp() throws IOException {
    socket.close();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
