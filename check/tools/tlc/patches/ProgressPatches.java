package tlc2.tool;

import lockstep.Patch;

/** The pinned TLC reports its progress once a minute. A current one reads the interval from a property. */
public final class ProgressPatches {
  @Patch(fault = {}, in = { "ModelChecker.runTLCContinueDoing", "Simulator$ProgressReport.run" }, use = "wait", pinnedOnly = true)
  public static void untilNextReport(Object reporter, long minute) throws InterruptedException {
    reporter.wait(1000 * Long.getLong("tlc2.TLC.progressInterval", 60));
  }
}
