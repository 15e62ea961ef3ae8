package lockstep;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.rmi.server.RMISocketFactory;
import java.util.Arrays;

/**
 * Runs a main class whose remote objects listen on one address: java lockstep.ListenOn ADDRESS CLASS ARGUMENT...
 * By themselves they listen on all, and no property of Java's says otherwise.
 */
public final class ListenOn extends RMISocketFactory {
  private final InetAddress address;

  private ListenOn(InetAddress address) {
    this.address = address;
  }

  @Override
  public ServerSocket createServerSocket(int port) throws IOException {
    return new ServerSocket(port, 50, address);
  }

  @Override
  public Socket createSocket(String host, int port) throws IOException {
    return new Socket(host, port);
  }

  public static void main(String[] args) throws Exception {
    RMISocketFactory.setSocketFactory(new ListenOn(InetAddress.getByName(args[0])));
    Class.forName(args[1]).getMethod("main", String[].class).invoke(null, (Object) Arrays.copyOfRange(args, 2, args.length));
  }
}
