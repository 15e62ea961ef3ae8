package tlc2.value.impl;

import static tlc2.value.impl.Patcher.faulty;
import static tlc2.value.impl.Patcher.field;

import java.io.IOException;
import java.io.NotSerializableException;
import java.lang.reflect.Field;
import java.rmi.RemoteException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import tlc2.tool.TLCState;
import tlc2.tool.distributed.NextStateResult;
import tlc2.tool.distributed.TLCServer;
import tlc2.tool.distributed.TLCServerThread;
import tlc2.tool.distributed.fp.FPSetRMI;
import tlc2.tool.queue.IStateQueue;
import tlc2.util.BitVector;
import tlc2.util.LongVec;

/**
 * Like Mend, with further patches for the server and the workers of TLC's distributed mode. They keep states from being
 * changed or lost on the way. The first parameters are of type Object for the same reason as in Mend.
 */
public final class MendDistributed {
  private static final String DISTRIBUTED = "tlc2.tool.distributed.";
  /** Java cannot serialize this field of SubsetValue. The field has the same content in every such value. */
  private static final String UNSENT = "emptyEnumeration";

  // Values travel by Java's serialization, which calls these two methods.

  /** TLC sends the enumeration of a function, but the receiver still looks for the function's parameters. */
  static Object writeReplace(Object function) {
    return ((Value) function).toFcnRcd();
  }

  /**
   * TLC compares typed model values, such as c_1, and its mark for "not enumerated" by identity, so a copy would
   * differ.
   */
  public static Object readResolve(Object copy) throws ReflectiveOperationException {
    if (copy instanceof ModelValue) return ModelValue.make(copy.toString());
    if (copy instanceof SetEnumValue && ((SetEnumValue) copy).elems == null) return SetEnumValue.DummyEnum;
    if (copy instanceof SubsetValue) {
      Field unsent = field(SubsetValue.class, UNSENT);
      unsent.set(copy, unsent.get(new SubsetValue(((SubsetValue) copy).set)));
    }
    return copy;
  }

  // The worker

  /** TLC's cache drops the successors that the worker has computed before, even if they never reached the server. */
  public static boolean hit(Object cache, long fingerprint) {
    return false;
  }

  /**
   * Asks the server which fingerprints are new. If the connection fails, TLC's method says none, and the worker drops
   * those states. To say all is safe, because the server looks again.
   */
  public static BitVector[] containsBlock(Object manager, LongVec[] blocks) throws ReflectiveOperationException {
    FPSetRMI server = (FPSetRMI) field(manager.getClass(), "fpSet").get(manager);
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
  public static synchronized void handleRemoteWorkerLost(Object thread, IStateQueue queue) throws Throwable {
    if (thread == Thread.currentThread() || asking.remove(thread)) {
      faulty(DISTRIBUTED + "TLCServerThread", "handleRemoteWorkerLost", IStateQueue.class).invoke(thread, queue);
    } else {
      ((TLCServer) field(thread.getClass(), "tlcServer").get(thread)).removeTLCServerThread((TLCServerThread) thread);
    }
  }

  /** A RemoteException ends only the thread, and gives its block to another. Any other exception ends the search. */
  public static NextStateResult getNextStates(Object worker, TLCState[] states) throws Throwable {
    asking.add(Thread.currentThread());
    try {
      return (NextStateResult) faulty(DISTRIBUTED + "TLCWorkerSmartProxy", "getNextStates", TLCState[].class)
        .invoke(worker, states);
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

  public static void main(String[] args) throws Throwable {
    Patcher patcher = new Patcher();
    Class<?> here = MendDistributed.class;
    patcher.redirect(Value.class, "ModelValue", here, "readResolve");
    patcher.redirect(Value.class, "SetEnumValue", here, "readResolve");
    patcher.redirect(Value.class, "SubsetValue", here, "readResolve");
    patcher.makeTransient("SubsetValue", UNSENT);
    patcher.redirect(Value.class, "FcnLambdaValue", here, "writeReplace");
    patcher.redirect(LongVec.class, "SimpleCache", here, "hit");
    // A worker gets this object first. The hook changes its serialVersionUID, so a worker without the patches cannot
    // join.
    patcher.redirect(FPSetRMI.class, "NonDistributedFPSetManager", here, "containsBlock", "readResolve");
    patcher.redirect(NextStateResult.class, "TLCWorkerSmartProxy", here, "getNextStates");
    patcher.redirect(NextStateResult.class, "TLCServerThread", here, "handleRemoteWorkerLost");
    Mend.run(patcher, args);
  }
}
