package lockstep;

import java.lang.reflect.Field;

/** Gives patches the private fields of TLC's classes. */
public final class Fields {
  /** `object` is null for a static field. */
  @SuppressWarnings("unchecked")
  public static <T> T get(Class<?> owner, String name, Object object) {
    try {
      Field field = owner.getDeclaredField(name);
      field.setAccessible(true);
      return (T) field.get(object);
    } catch (ReflectiveOperationException missing) {
      throw new LinkageError("This TLC lacks the field " + name + ", which a patch reads.", missing);
    }
  }
}
