package tlc2.tool;

import lockstep.Patch;
import tlc2.tool.fp.DiskFPSet;

/** Patches for the way in which Lockstep runs TLC. */
public final class RunPatches {
  /** The pinned TLC reports its progress once a minute. A current one reads the interval from a property. */
  @Patch(fault = {}, in = { "ModelChecker.runTLCContinueDoing", "Simulator$ProgressReport.run" }, use = "wait", pinnedOnly = true)
  public static void untilNextReport(Object reporter, long minute) throws InterruptedException {
    reporter.wait(1000 * Long.getLong("tlc2.TLC.progressInterval", 60));
  }

  /**
   * TLC's finalizer returns the buffers of its files to a static pool. If that happens while Resident.java restores the
   * pool, the pool counts a buffer that it lacks, and a later run fails. Java closes an unreachable file by itself.
   */
  @Patch(fault = {}, replaces = "tlc2.tool.fp.DiskFPSet.finalize", pinnedOnly = true)
  public static void finalize(DiskFPSet set) {}
}
