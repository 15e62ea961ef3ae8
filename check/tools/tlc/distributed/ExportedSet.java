package lockstep;

import java.rmi.Remote;
import java.rmi.RemoteException;
import java.rmi.server.UnicastRemoteObject;
import tlc2.tool.fp.FPSetConfiguration;
import tlc2.tool.fp.FPSetFactory;
import tlc2.tool.fp.MultiFPSet;

/**
 * TLC's default set of fingerprints, as a remote object. A TLC since February 2026 does not export its set, so no
 * worker can join its server. TLC uses this class with "-fpbits 0" and the property tlc2.tool.fp.FPSet.impl.
 */
public final class ExportedSet extends MultiFPSet {
  public ExportedSet(FPSetConfiguration given) throws RemoteException {
    super(new FPSetConfiguration(given.getRatio(), FPSetFactory.getImplementationDefault()));
    Remote set = this;
    if (!(set instanceof UnicastRemoteObject)) UnicastRemoteObject.exportObject(set, 0);
  }
}
