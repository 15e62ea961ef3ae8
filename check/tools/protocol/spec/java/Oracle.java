package tlc2.tool.impl;

import java.io.BufferedWriter;
import java.io.Writer;
import java.util.*;
import tla2sany.semantic.*;
import tlc2.TLCGlobals;
import tlc2.output.EC;
import tlc2.output.MP;
import tlc2.tool.*;
import tlc2.util.Context;
import tlc2.util.FP64;
import tlc2.util.IdThread;
import tlc2.value.impl.ModelValue;
import util.Assert;
import util.ToolIO;
import util.UniqueString;

/**
 * Answers questions about a module and its configuration with TLC's evaluator. It searches nothing.
 * Arguments: the module, the configuration without ".cfg", and the model value that stands for null.
 *
 *   question, one a line             reply (Wire.java)
 *   describe                         a TEXT for each list of names, for each fact, and for the version of TLC
 *   names NAME ...                   nothing; these operators name the steps from now on
 *   init CHECK                       EDGES
 *   next CHECK ACTION STATE ...      EDGES for each state; ACTION is "*" for all
 *   why ACTION STATE                 a TEXT for each list of arguments: the label, and the place of the false condition
 *   judge NAME KIND SUBJECT ...      the truth of a definition in any states (Judge.java)
 *   admit SUBJECT                    a TEXT with the number of this state, which need not be the target of an edge
 *   conjunct SUBJECT POSITION ...    the false conjunct of the first of these invariants that is false (Conjunct.java)
 *   conjunct - NAME                  the same for a definition without variables
 *   predicates                       a TEXT for each PROPERTY that is a state predicate
 *   premises STATE ...               the premises of temporal properties that were false in all states (Premises.java)
 *
 * CHECK is 1 if the properties are to be evaluated. An edge is five integers: its label, its target, whether it is within
 * the constraints, the target's class under SYMMETRY or VIEW (or 0), and the position of a false property (or -1).
 * A FAILURE has three lines: the state that was expanded (or -1), the places of the error, and the reason.
 * If TLC refuses the module, the process writes TLC's messages to stderr and exits with code 2.
 */
public final class Oracle implements INextStateFunctor {
  public static void main(String[] args) {
    System.setOut(System.err);
    Questions questions = new Questions();
    questions.start();
    try {
      serve(questions, args);
    } catch (Throwable error) {
      crash(error);
    }
  }

  /** Answers up to the line "close". A thread of TLC's own kind has the registers of TLCSet. */
  static Thread serve(Questions questions, String[] args) {
    Thread thread = new IdThread(0) {
      @Override public void run() {
        try {
          Oracle oracle = new Oracle(load(args[0], args[1]), args[2]);
          for (String line; !(line = questions.lines.take()).equals("close");) oracle.reply(line.split(" "));
        } catch (Throwable error) {
          crash(error);
        }
      }
    };
    thread.start();
    return thread;
  }

  static void crash(Throwable error) {
    try {
      System.err.println(error);
    } finally {
      boolean isUnfit = error instanceof LinkageError || error instanceof ReflectiveOperationException;
      Runtime.getRuntime().halt(isUnfit ? 4 : 1);
    }
  }

  private static Evaluator load(String module, String config) throws ReflectiveOperationException {
    ToolIO.out = System.err;
    TLCGlobals.tool = true;
    FP64.Init(0);
    // The field's type differs between versions of TLC.
    tlc2.module.TLC.class.getField("OUTPUT").set(null, new BufferedWriter(Writer.nullWriter()) {
      @Override public void write(String text) {
        Wire.send(Wire.PRINTED, (Evaluator.printing == null ? "" : Evaluator.place(Evaluator.printing)) + "\n" + text);
        Wire.flush();
      }
    });
    try {
      Evaluator tlc = new Evaluator(module, config);
      TLCGlobals.tool = false;
      return tlc;
    } catch (RuntimeException error) {
      if (error instanceof Assert.TLCRuntimeException) MP.printTLCRuntimeException((Assert.TLCRuntimeException) error);
      else MP.printError(EC.GENERAL, error);
      Runtime.getRuntime().halt(2);
      throw error;
    }
  }

  private final Evaluator tlc;
  private final Numbers numbers;
  private final Naming naming;
  private final Judge judge;
  private final List<String> variables = new ArrayList<>();
  private final boolean reduces;
  private boolean assumptionsHold;
  private Premises premises;

  private Oracle(Evaluator tlc, String nil) {
    this.tlc = tlc;
    OpDeclNode[] declared = tlc.getSpecProcessor().getVariablesNodes();
    UniqueString[] names = new UniqueString[declared.length];
    for (int k = 0; k < names.length; k++) variables.add((names[k] = declared[k].getName()).toString());
    numbers = new Numbers(names, nil);
    naming = tlc.naming = new Naming(tlc, numbers);
    judge = new Judge(tlc, numbers, nil);
    reduces = tlc.getViewSpec() != null || tlc.hasSymmetry();
  }

  // Questions

  private void reply(String[] words) {
    Evaluator.failing.clear();
    source = -1;
    try {
      // An assumption may need TLC's own search, and this question evaluates nothing.
      if (!words[0].equals("predicates")) checkAssumptions();
      answer(words);
      Wire.send(Wire.END, "");
    } catch (RuntimeException | StackOverflowError error) {
      Wire.send(Wire.FAILURE, source + "\n" + Evaluator.failingPlaces() + "\n" + reason(error));
    } finally {
      naming.only = null;
      tlc.obstacles = null;
    }
    Wire.flush();
  }

  private static String reason(Throwable error) {
    if (error instanceof StackOverflowError) return "the evaluation overflows the stack: a recursion may have no end";
    return error.getMessage() == null ? error.toString() : error.getMessage();
  }

  private void answer(String[] words) {
    switch (words[0]) {
      case "describe":
        describe();
        break;
      case "names":
        naming.list(Arrays.copyOfRange(words, 1, words.length));
        break;
      case "init":
        checks = words[1].equals("1");
        size = 0;
        tlc.getInitStates(this);
        Wire.send(Wire.EDGES, edges, 0, size);
        break;
      case "next":
        checks = words[1].equals("1");
        if (!words[2].equals("*")) naming.only = reach(words[2]);
        for (int k = 3; k < words.length; k++) {
          expand(Integer.parseInt(words[k]));
          Wire.send(Wire.EDGES, edges, 0, size);
        }
        break;
      case "why":
        naming.only = reach(words[1]);
        tlc.obstacles = new Obstacles(naming);
        expand(Integer.parseInt(words[2]));
        tlc.obstacles.send();
        break;
      case "judge":
        judge.answer(words);
        break;
      case "admit":
        Wire.send(Wire.TEXT, String.valueOf(numbers.of(judge.state(words[1]), -1)));
        break;
      case "conjunct":
        conjunct(words);
        break;
      case "predicates":
        for (Map.Entry<String, ExprNode> property : properties().entrySet()) {
          if (property.getValue().getLevel() == LevelConstants.VariableLevel) Wire.send(Wire.TEXT, property.getKey());
        }
        break;
      case "premises":
        if (premises == null) premises = new Premises(tlc, properties());
        for (int k = 1; k < words.length; k++) premises.see(numbers.state(Integer.parseInt(words[k])));
        premises.send();
        break;
      default:
        throw new IllegalArgumentException("unknown question " + words[0]);
    }
  }

  /** The formula of each PROPERTY that is no constant. */
  private Map<String, ExprNode> properties() {
    Map<String, ExprNode> formulas = new LinkedHashMap<>();
    for (int k = 0; k < tlc.getModelConfig().getProperties().size(); k++) {
      String name = (String) tlc.getModelConfig().getProperties().elementAt(k);
      if (judge.bodyOf(name) != null) formulas.put(name, judge.bodyOf(name));
    }
    return formulas;
  }

  private void conjunct(String[] words) {
    try {
      if (words[1].equals("-")) {
        OpDefNode definition = tlc.getSpecProcessor().getRootModule().getOpDef(words[2]);
        new Conjunct(tlc, TLCState.Empty).send(definition.getBody(), Context.Empty);
        return;
      }
      Conjunct conjunct = new Conjunct(tlc, judge.state(words[1]));
      for (int k = 2; k < words.length; k++) {
        Action invariant = tlc.getInvariants()[Integer.parseInt(words[k])];
        if (conjunct.send(invariant.pred, invariant.con)) return;
      }
    } catch (LinkageError unfit) {
      // Another version of TLC may lack a method that only this question needs.
      throw new IllegalStateException(unfit);
    }
  }

  private Reach reach(String action) {
    return naming.reach(UniqueString.uniqueStringOf(action));
  }

  /** As in TLC, an AXIOM is not evaluated. */
  private void checkAssumptions() {
    if (assumptionsHold) return;
    ExprNode[] assumptions = tlc.getAssumptions();
    for (int k = 0; k < assumptions.length; k++) {
      if (tlc.getAssumptionIsAxiom()[k] || tlc.isValid(assumptions[k])) continue;
      Evaluator.failsAt(assumptions[k]);
      throw new IllegalStateException("the assumption is false");
    }
    assumptionsHold = true;
  }

  private void describe() {
    ModelConfig config = tlc.getModelConfig();
    List<String> modelValues = new ArrayList<>(), actions = new ArrayList<>();
    for (ModelValue value : ModelValue.mvs) modelValues.add(value.val.toString());
    for (OpDefNode definition : tlc.getSpecProcessor().getRootModule().getOpDefs()) {
      if (definition.getLevel() != LevelConstants.ActionLevel) continue;
      StringBuilder action = new StringBuilder(Evaluator.place(definition.getSource()) + "," + definition.getName());
      for (FormalParamNode parameter : definition.getParams()) {
        if (parameter.getArity() == 0) action.append(',').append(parameter.getName());
      }
      actions.add(action.toString());
    }
    String[][] lists = {
      variables.toArray(new String[0]), tlc.getInvNames(), tlc.getImpliedInitNames(), tlc.getImpliedActNames(),
      tlc.getImpliedTemporalNames(), modelValues.toArray(new String[0]), actions.toArray(new String[0])
    };
    for (String[] names : lists) Wire.send(Wire.TEXT, String.join("\n", names));
    boolean[] facts = {
      tlc.getNextStateSpec() != null && tlc.getInitStateSpec().size() > 0, tlc.hasSymmetry(), tlc.getViewSpec() != null,
      tlc.hasStateOrActionConstraints(), config.getCheckDeadlock()
    };
    for (boolean fact : facts) Wire.send(Wire.TEXT, String.valueOf(fact));
    Wire.send(Wire.TEXT, version());
  }

  /** As in "Version 2.18 of 20 March 2023", or empty. A current TLC has a method in the place of the field. */
  private static String version() {
    try {
      try {
        return (String) TLCGlobals.class.getField("versionOfTLC").get(null);
      } catch (NoSuchFieldException isNewer) {
        return (String) Class.forName("tlc2.TLCGlobals$Version").getMethod("get").invoke(null);
      }
    } catch (ReflectiveOperationException unknown) {
      return "";
    }
  }

  // Steps

  private boolean checks;
  /** The state that is being expanded, or -1. */
  private int source;
  private int[] edges = new int[5 << 6];
  private int size;

  private void expand(int state) {
    source = state;
    size = 0;
    Action next = tlc.getNextStateSpec();
    TLCState from = numbers.state(state);
    tlc.getNextStates(next, next.pred, ActionItemList.Empty, next.con, from, from.createEmpty(), this, next.cm);
  }

  @Override public Object addElement(TLCState initial) {
    return edge(numbers.label(UniqueString.uniqueStringOf("Init"), new int[0]), null, initial);
  }

  @Override public Object addElement(TLCState from, Action next, TLCState to) {
    int label = naming.label(from, to);
    if (label < 0) return this;
    if (tlc.obstacles == null) return edge(label, from, to);
    tlc.obstacles.taken.add(label);
    return this;
  }

  /** As in TLC, the properties are also evaluated on a step that leaves the constraints. `from` is null for Init. */
  private Object edge(int label, TLCState from, TLCState to) {
    if (!tlc.isGoodState(to)) {
      String variable = to.getUnassigned().iterator().next().getName().toString();
      throw new IllegalStateException((from == null ? "the initial predicate" : "a step") + " gives no value to " + variable);
    }
    int target = numbers.of(to, source);
    if (3 * target >= known.length) known = Arrays.copyOf(known, 6 * target + 3);
    boolean inside = isInside(target) && (from == null || tlc.isInActions(from, to));
    int sameAs = reduces && inside ? classOf(target) : 0;
    int violated = checks ? violated(from, target) : -1;
    if (size == edges.length) edges = Arrays.copyOf(edges, 2 * size);
    edges[size++] = label;
    edges[size++] = target;
    edges[size++] = inside ? 1 : 0;
    edges[size++] = sameAs;
    edges[size++] = violated;
    return this;
  }

  /** Three results for each state, each evaluated once; 0 until then. */
  private int[] known = new int[3 << 12];
  private final HashMap<Long, Integer> classes = new HashMap<>();

  private boolean isInside(int state) {
    if (tlc.getModelConstraints().length == 0) return true;
    if (known[3 * state] == 0) known[3 * state] = tlc.isInModel(numbers.state(state)) ? 1 : -1;
    return known[3 * state] == 1;
  }

  private int classOf(int state) {
    if (known[3 * state + 1] == 0) {
      Integer earlier = classes.putIfAbsent(numbers.state(state).fingerPrint(), classes.size() + 1);
      known[3 * state + 1] = earlier == null ? classes.size() : earlier;
    }
    return known[3 * state + 1];
  }

  /** The position of the first false property among the invariants, initial conditions and step properties, or -1. */
  private int violated(TLCState from, int target) {
    Action[] invariants = tlc.getInvariants(), initial = tlc.getImpliedInits();
    if (known[3 * target + 2] == 0) known[3 * target + 2] = 2 + firstFalse(invariants, null, target);
    if (known[3 * target + 2] > 1) return known[3 * target + 2] - 2;
    int position = firstFalse(from == null ? initial : tlc.getImpliedActions(), from, target);
    return position < 0 ? -1 : invariants.length + (from == null ? 0 : initial.length) + position;
  }

  private int firstFalse(Action[] properties, TLCState from, int target) {
    if (properties.length == 0) return -1;
    TLCState to = numbers.state(target);
    for (int k = 0; k < properties.length; k++) {
      try {
        if (!(from == null ? tlc.isValid(properties[k], to) : tlc.isValid(properties[k], from, to))) return k;
      } catch (RuntimeException error) {
        Evaluator.failsAt(properties[k].pred);
        throw error;
      }
    }
    return -1;
  }
}
