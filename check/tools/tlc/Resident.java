import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import tlc2.TLC;
import tlc2.output.EC;
import util.SimpleFilenameToStream;

/**
 * Runs TLC once for each line of its input, each time as if it were the first: before that, all that TLC's classes can remember is
 * noted, and after each run it is put back. A line has the folder where modules are looked for, and TLC's arguments.
 */
public final class Resident {
  private static final List<String> collections = List.of("java.util", "java.util.concurrent", "java.util.concurrent.atomic");

  /** Fields of objects, or (null) of classes, and their values. */
  private final List<Object> owners = new ArrayList<>();
  private final List<Field> fields = new ArrayList<>();
  private final List<Object> values = new ArrayList<>();
  private final Map<Object, Object> arrays = new IdentityHashMap<>();
  private final Properties properties = (Properties) System.getProperties().clone();
  private final ArrayDeque<Object> found = new ArrayDeque<>();

  /** Of all classes in the jar, so that none begins to remember later. */
  public Resident(String jar) throws Exception {
    noteClass("Memo");
    try (JarFile file = new JarFile(jar)) {
      for (JarEntry entry : Collections.list(file.entries())) {
        String name = entry.getName();
        if (name.endsWith(".class")) noteClass(name.substring(0, name.length() - 6).replace('/', '.'));
      }
    }
    Map<Object, Boolean> noted = new IdentityHashMap<>();
    for (Object object; (object = found.poll()) != null;) {
      if (noted.put(object, true) != null) continue;
      if (object.getClass().isArray()) noteArray(object);
      else for (Class<?> type = object.getClass(); canRemember(type); type = type.getSuperclass()) noteFields(type, object);
    }
  }

  private void noteClass(String name) throws Exception {
    try {
      noteFields(Class.forName(name), null);
    } catch (LinkageError missing) {
      // It needs what isn't here, so TLC can't use it.
    }
  }

  /** TLC's own, and Java's collections: of all others it has only some that stay as they are. */
  private static boolean canRemember(Class<?> type) {
    return type.getClassLoader() == Resident.class.getClassLoader() || collections.contains(type.getPackageName());
  }

  private void noteFields(Class<?> type, Object owner) throws IllegalAccessException {
    for (Field field : type.getDeclaredFields()) {
      if (Modifier.isStatic(field.getModifiers()) != (owner == null)) continue;
      field.setAccessible(true);
      Object value = field.get(owner);
      if (value != null && !field.getType().isPrimitive()) found.add(value);
      if (Modifier.isFinal(field.getModifiers())) continue;
      owners.add(owner);
      fields.add(field);
      values.add(value);
    }
  }

  private void noteArray(Object array) {
    int length = Array.getLength(array);
    Object copy = Array.newInstance(array.getClass().getComponentType(), length);
    System.arraycopy(array, 0, copy, 0, length);
    arrays.put(array, copy);
    if (array instanceof Object[]) for (Object element : (Object[]) array) if (element != null) found.add(element);
  }

  public void putBack() throws IllegalAccessException {
    for (int i = 0; i < fields.size(); i++) fields.get(i).set(owners.get(i), values.get(i));
    arrays.forEach((array, copy) -> System.arraycopy(copy, 0, array, 0, Array.getLength(array)));
    System.setProperties((Properties) properties.clone());
  }

  /** What TLC's own main method does, up to the end of the process. */
  private static int tlc(String[] args) {
    TLC tlc = new TLC();
    if (!tlc.handleParameters(args)) return EC.ExitStatus.ERROR;
    tlc.setResolver(new SimpleFilenameToStream());
    return EC.ExitStatus.errorConstantToExitStatus(tlc.process());
  }

  /** In threads that nobody had before, for threads remember, too. */
  private void run(String[] words) {
    int[] code = { EC.ExitStatus.ERROR };
    try {
      if (!words[0].isEmpty()) System.setProperty("TLA-Library", words[0]);
      ThreadGroup threads = new ThreadGroup("TLC");
      Thread thread = new Thread(threads, () -> code[0] = tlc(Arrays.copyOfRange(words, 1, words.length)));
      thread.start();
      thread.join();
      for (int wait = 0; threads.activeCount() > 0 && wait < 100; wait++) Thread.sleep(10);
      // Where the machine had not enough, or something goes on, all may be otherwise than it seems: the next run gets another Java.
      if (code[0] >= EC.ExitStatus.ERROR_SYSTEM || threads.activeCount() > 0) System.exit(code[0]);
      putBack();
      System.out.println("@!@!@RUN " + code[0] + " @!@!@");
      System.out.flush();
    } catch (Throwable error) {
      error.printStackTrace();
      System.exit(EC.ExitStatus.ERROR);
    }
  }

  /** With the end of the input all ends, whatever still runs. */
  public static void main(String[] args) throws Exception {
    Resident resident = new Resident(args[0]);
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line; (line = input.readLine()) != null;) {
      String[] words = line.split(" ");
      for (int i = 0; i < words.length; i++) words[i] = URLDecoder.decode(words[i], "UTF-8");
      new Thread(() -> resident.run(words)).start();
    }
    try (Stream<Path> files = Files.walk(Path.of(System.getProperty("java.io.tmpdir")))) {
      files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
    } catch (IOException | RuntimeException gone) {
      // Someone else has removed them.
    }
    System.exit(0);
  }
}
