package tlc2.tool.distributed;

import java.io.IOException;
import java.io.NotSerializableException;
import java.io.Serializable;
import java.rmi.RemoteException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import lockstep.Fields;
import lockstep.Patch;
import tlc2.tool.TLCState;
import tlc2.tool.distributed.fp.FPSetRMI;
import tlc2.tool.distributed.fp.NonDistributedFPSetManager;
import tlc2.tool.queue.IStateQueue;
import tlc2.util.BitVector;
import tlc2.util.LongVec;
import tlc2.util.SimpleCache;
import tlc2.value.impl.FcnLambdaValue;
import tlc2.value.impl.ModelValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.SubsetValue;
import tlc2.value.impl.Value;

/**
 * Patches for the server and the workers of TLC's distributed mode. They keep states from being changed or lost on the
 * way. These faults have no issue at tlaplus.
 */
public final class DistributedPatches {
  private static final String VALUES = "tlc2.value.impl.", MANAGER = "tlc2.tool.distributed.fp.NonDistributedFPSetManager";

  // Values travel by Java's serialization, which calls writeReplace and readResolve.

  /** TLC sends the enumeration of a function, but the receiver still looks for the function's parameters. */
  @Patch(fault = {}, adds = VALUES + "FcnLambdaValue.writeReplace")
  public static Object sent(FcnLambdaValue function) {
    return function.toFcnRcd();
  }

  /** SubsetValue may have a field that Java cannot serialize. The server needs the enumeration to write the value to disk. */
  @Patch(fault = {}, adds = VALUES + "SubsetValue.writeReplace")
  public static Object sent(SubsetValue subsets) {
    SetEnumValue enumeration = Fields.get(SubsetValue.class, "pset", subsets);
    return enumeration == null || enumeration == SetEnumValue.DummyEnum ? new Subsets(subsets.set) : enumeration;
  }

  private record Subsets(Value set) implements Serializable {
    private Object readResolve() {
      return new SubsetValue(set);
    }
  }

  /** TLC compares typed model values, such as c_1, by identity, so a copy would differ. */
  @Patch(fault = {}, adds = VALUES + "ModelValue.readResolve")
  public static Object received(ModelValue copy) {
    return ModelValue.make(copy.toString());
  }

  /** TLC also compares its mark for "not enumerated" by identity. */
  @Patch(fault = {}, adds = VALUES + "SetEnumValue.readResolve")
  public static Object received(SetEnumValue copy) {
    return copy.elems == null ? SetEnumValue.DummyEnum : copy;
  }

  // The worker

  /** TLC's cache drops the successors that the worker has computed before, even if they never reached the server. */
  @Patch(fault = {}, replaces = "tlc2.util.SimpleCache.hit")
  public static boolean hit(SimpleCache cache, long fingerprint) {
    return false;
  }

  /**
   * Asks the server which fingerprints are new. If the connection fails, TLC's method says none, and the worker drops
   * those states. To say all is safe, because the server looks again.
   *
   * A worker gets the manager first. The patch changes its serialVersionUID, so a worker without the patches cannot join.
   */
  @Patch(fault = {}, replaces = MANAGER + ".containsBlock")
  public static BitVector[] containsBlock(NonDistributedFPSetManager manager, LongVec[] blocks) {
    FPSetRMI server = Fields.get(NonDistributedFPSetManager.class, "fpSet", manager);
    BitVector[] areNew = new BitVector[blocks.length];
    for (int k = 0; k < blocks.length; k++) {
      try {
        areNew[k] = server.containsBlock(blocks[k]);
      } catch (IOException failure) {
        areNew[k] = new BitVector(blocks[k].size());
        for (int n = 0; n < blocks[k].size(); n++) areNew[k].set(n);
      }
    }
    return areNew;
  }

  // The server has a thread for each thread of a worker. The search ends when all counted threads wait for a state.

  /** The threads that wait for their workers' answers. */
  private static final Set<Object> asking = ConcurrentHashMap.newKeySet();

  /**
   * A timer calls this too, if a worker does not respond. TLC then stops counting the thread, but lets it run on, so
   * the search can end while another thread is at work. Here the timer drops only a thread that waits for an answer.
   * Any other stays counted until its next block fails, and only leaves the list of workers that the server stops at
   * the end.
   */
  @Patch(fault = {}, replaces = "TLCServerThread.handleRemoteWorkerLost")
  public static synchronized void handleRemoteWorkerLost(TLCServerThread thread, IStateQueue queue) {
    if (thread == Thread.currentThread() || asking.remove(thread)) faulty$handleRemoteWorkerLost(thread, queue);
    else Fields.<TLCServer>get(TLCServerThread.class, "tlcServer", thread).removeTLCServerThread(thread);
  }

  private static native void faulty$handleRemoteWorkerLost(TLCServerThread thread, IStateQueue queue);

  /** A RemoteException ends only the thread, and gives its block to another. Any other exception ends the search. */
  @Patch(fault = {}, replaces = "TLCWorkerSmartProxy.getNextStates")
  public static NextStateResult getNextStates(TLCWorkerSmartProxy worker, TLCState[] states) throws RemoteException {
    asking.add(Thread.currentThread());
    try {
      return faulty$getNextStates(worker, states);
    } catch (RemoteException failure) {
      for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
        if (cause instanceof NotSerializableException) {
          throw new IllegalStateException(
            "a state has a value that cannot be sent, such as an infinite set: check without --distributed");
        }
      }
      throw failure;
    } finally {
      // The timer has dropped this thread, and put its block back into the queue.
      if (!asking.remove(Thread.currentThread())) throw new RemoteException("The worker has answered too late.");
    }
  }

  private static native NextStateResult faulty$getNextStates(TLCWorkerSmartProxy worker, TLCState[] states) throws RemoteException;
}
